using Quorum.Base.Input.Settings;
using Quorum.Base.Input.Text;
using Quorum.Features.Declarations.Checks;
using Quorum.Features.Declarations.Fit;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Features.Declarations;

/// <summary>Reads the files of <c>cluster/</c>, without contacting a cluster.</summary>
internal static class ClusterFolder
{
    public const string Name = "cluster";

    /// <summary>
    /// The maximum number of definitions in <c>cluster/</c>. Quorum tracks each definition in a cluster setting of its own, so this limit
    /// keeps the cluster settings small.
    /// </summary>
    public const int MaxDefinitions = 500;

    /// <param name="onlyForUsers">Whether to skip the files that cannot affect who has a login.</param>
    /// <returns>The definitions in the order in which they are applied, or an empty list if the folder does not exist.</returns>
    /// <exception cref="StageException">A file is invalid. The message lists each problem with its file and line.</exception>
    public static IReadOnlyList<Definition> Read(
        string root, ElasticsearchVersion version, ProfileNames? profiles = null, Findings? findings = null, bool onlyForUsers = false)
    {
        var folder = Path.Combine(root, Name);
        // A broken symbolic link is an error. Treating it as a deleted cluster/ folder would remove the definitions from the cluster.
        if (!Path.Exists(folder) && new FileInfo(folder).LinkTarget is null) return [];

        findings ??= new Findings(Name);
        var files = new FolderListing(folder, profiles ?? ProfileNames.None, findings).Files(onlyForUsers);

        var found = new Dictionary<Id, Definition>();
        foreach (var (index, listedFile) in files.Index())
        {
            var path = listedFile.Path;
            foreach (var definition in ReadFile(folder, listedFile, version, findings))
            {
                if (found.TryAdd(definition.Id, definition)) continue;

                findings.Refuse(path, null, $"{definition.Id} is also declared in {found[definition.Id].Location}", "keep one of the two");
            }

            if (index >= MaxDefinitions || found.Count > MaxDefinitions)
            {
                findings.Refuse(
                    path, null, $"cluster/ has more than {MaxDefinitions} definitions, which is Quorum's limit", "remove some of them");
                break;
            }
        }

        var templates = found.Values.Where(definition => definition.Id.Kind == Kind.Template).ToList();
        foreach (var hidden in TemplatePriority.FindHidden(templates, templates)) findings.Refuse(hidden);

        findings.ThrowIfErrors();
        return [.. found.Values.OrderBy(definition => Array.IndexOf(Kind.WithFiles, definition.Id.Kind))];
    }

    /// <summary>Returns warnings about file content that is valid but may be a mistake.</summary>
    public static IReadOnlyList<string> Warnings(QuorumSettings settings)
    {
        var findings = new Findings(Name);
        var version = ElasticsearchVersion.Parse(settings.ElasticsearchVersion);
        Read(settings.Root, version, ProfileNames.Of(settings), findings);
        return findings.Warnings;
    }

    /// <summary>Returns the exception for problems that are found before anything is applied.</summary>
    public static StageException ValidationError(IEnumerable<string> problems) => new(
        string.Join(Environment.NewLine, problems),
        $"correct the files named above, then {Advice.Rerun}; nothing in cluster/ was applied");

    private static IEnumerable<Definition> ReadFile(
        string folder, ListedFile listedFile, ElasticsearchVersion version, Findings findings)
    {
        var text = ReadText(folder, listedFile, findings);
        if (text is null) return [];

        var file = new SourceFile(text, findings);
        var kind = listedFile.Kind;
        var isPlainText = kind.IsPlainTextFile(listedFile.Path) && !JsonText.IsPasted(text.Text);
        var root = isPlainText ? file.ReadPlainText(kind) : file.Read();
        if (root is null) return [];

        var versionNumber = new Version(version.Major, version.Minor, version.Patch);
        if (kind == Kind.Setting) return new SettingReview(file, versionNumber).Read(root);
        if (kind == Kind.User)
        {
            var users = new UserReview(file, new(file, versionNumber));
            return root.Select(user => users.Read(root, user.Key)).OfType<Definition>();
        }

        var id = new Id(kind, listedFile.Name);
        var body = PastedBody.Read(id, root, file);
        if (body is null) return [];

        var definition = new DefinitionReview(file, versionNumber).Read(id, body);
        return definition is null ? [] : [definition with { Profile = listedFile.Profile }];
    }

    private static TextFile? ReadText(string folder, ListedFile listedFile, Findings findings)
    {
        var path = listedFile.Path;
        try
        {
            var fullPath = Path.Combine(folder, path);
            var text = TextFile.Read(path, File.OpenRead(fullPath), findings, listedFile.Kind.MaxBytes);
            if (text is null) RefuseIfLegacyTemplate(fullPath, listedFile, findings);
            return text;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            FolderListing.RefuseUnreadable(path, error, findings);
            return null;
        }
    }

    /// <summary>Tells the user that an oversized template has the legacy format now, and not only after they have shrunk it.</summary>
    private static void RefuseIfLegacyTemplate(string fullPath, ListedFile listedFile, Findings findings)
    {
        var text = TextFile.Read(listedFile.Path, File.OpenRead(fullPath), findings: new(), 4 * listedFile.Kind.MaxBytes);
        if (text is null) return;

        var body = new SourceFile(text, findings: new()).Read();
        if (body is not null) PastedBody.RefuseLegacy(listedFile.Kind, body, new SourceFile(text, findings));
    }
}
