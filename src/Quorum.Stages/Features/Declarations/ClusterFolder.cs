using System.Buffers;
using System.Text;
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

    /// <returns>The definitions in the order in which they are applied, or an empty list if the folder does not exist.</returns>
    /// <exception cref="StageException">A file is invalid. The message lists each problem with its file and line.</exception>
    public static IReadOnlyList<Definition> Read(
        string root, ElasticsearchVersion version, ProfileNames? profiles = null, Findings? findings = null)
    {
        var folder = Path.Combine(root, Name);
        // A broken symbolic link is an error. Treating it as a deleted cluster/ folder would remove the definitions from the cluster.
        if (!Path.Exists(folder) && new FileInfo(folder).LinkTarget is null) return [];

        findings ??= new Findings(Name);
        var files = new FolderListing(folder, profiles ?? ProfileNames.None, findings).Files();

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
        return [.. found.Values.OrderBy(definition => Array.IndexOf(Kind.InApplyOrder, definition.Id.Kind))];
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
        var root = kind.IsPlainTextFile(listedFile.Path) ? file.ReadPlainText(kind) : file.Read();
        if (root is null) return [];

        var versionNumber = new Version(version.Major, version.Minor, version.Patch);
        if (kind == Kind.Setting) return new SettingReview(file, versionNumber).Read(root);
        if (kind == Kind.User)
        {
            var users = new UserReview(file, new(file, versionNumber));
            return root.Select(user => users.Read(root, user.Key)).OfType<Definition>();
        }

        var body = PastedBody.Read(kind, root, file);
        if (body is null) return [];

        var definition = new DefinitionReview(file, versionNumber).Read(new(kind, listedFile.Name), body);
        return definition is null ? [] : [definition with { Profile = listedFile.Profile }];
    }

    private static TextFile? ReadText(string folder, ListedFile listedFile, Findings findings)
    {
        var path = listedFile.Path;
        try
        {
            using var file = File.OpenRead(Path.Combine(folder, path));

            // Read past the size limit, so that an oversized file can still be parsed. If it is a template in the unsupported legacy
            // format, the user learns that now, and not only after shrinking the file.
            var max = listedFile.Kind.MaxBytes;
            var bytes = ReadAtMost(file, 4 * max);
            if (bytes.Length > max) RefuseIfLegacyTemplate(listedFile, bytes, findings);
            return TextFile.Read(path, bytes, findings, max);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            FolderListing.RefuseUnreadable(path, error, findings);
            return null;
        }
    }

    /// <summary>Reads a file up to a size limit. It does not rely on the file's length, because a device or a pipe reports none.</summary>
    private static byte[] ReadAtMost(Stream file, int limit)
    {
        using var buffer = MemoryPool<byte>.Shared.Rent(limit);
        var span = buffer.Memory.Span[..limit];
        var count = file.ReadAtLeast(span, limit, throwOnEndOfStream: false);
        return span[..count].ToArray();
    }

    private static void RefuseIfLegacyTemplate(ListedFile listedFile, byte[] bytes, Findings findings)
    {
        var text = new TextFile(listedFile.Path, Encoding.UTF8.GetString(TextFile.WithoutBom(bytes)));

        // Only part of this oversized file may have been read, which would look like a syntax error. Ignore syntax errors.
        var body = new SourceFile(text, findings: new()).Read();
        if (body is not null) PastedBody.RefuseLegacy(listedFile.Kind, body, new SourceFile(text, findings));
    }
}
