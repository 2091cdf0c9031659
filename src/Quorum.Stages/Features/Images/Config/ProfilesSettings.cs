using System.Text.RegularExpressions;
using Quorum.Base.Input.Settings;
using Quorum.Base.Input.Text;
using Quorum.Features.Images.Content;
using Quorum.Foundation;

namespace Quorum.Features.Images.Config;

/// <summary>
/// Handles a profile-specific <c>elasticsearch.yml</c>. The file is kept next to the Dockerfile, where no COPY step includes it, so it
/// stays out of the images of other profiles.
/// </summary>
internal static partial class ProfilesSettings
{
    private const string Parameter = nameof(QuorumSettings.ElasticsearchYml);

    /// <summary>
    /// Returns the path of the current profile's Elasticsearch settings file. The default is <c>config/elasticsearch.yml</c>.
    /// </summary>
    public static string PathOf(QuorumSettings settings) =>
        string.IsNullOrEmpty(settings.ElasticsearchYml) ? SettingsFile.Path : settings.ElasticsearchYml;

    /// <summary>Whether the path is named like <c>elasticsearch.staging.yml</c>.</summary>
    public static bool IsProfileFile(string path) => ProfileFileName().IsMatch(path);

    /// <summary>Replaces the content of <c>config/elasticsearch.yml</c> in the build context with the profile's settings file.</summary>
    public static BuildContext Apply(BuildContext context, QuorumSettings settings, Findings findings)
    {
        var path = PathOf(settings);
        if (path == SettingsFile.Path) return context;

        var file = Path.Combine(settings.ImageFolder, path);
        if (!IsProfileFile(path) || !File.Exists(file))
        {
            Remedy remedy = $"put the file beside the Dockerfile, or correct {Parameter}; see {Advice.Docs("settings-per-profile")}";
            var problem = IsProfileFile(path)
                ? $"{Parameter} is set to this file, which does not exist"
                : $"{Parameter} must name a file of the form elasticsearch.NAME.yml, without a folder";
            findings.Refuse(path, null, problem, remedy);
            return context;
        }

        var profileEntry = new ContextEntry(SettingsFile.Path, ContextKind.File, Executable: false, "", new(() => File.OpenRead(file)));
        var others = context.Entries.Where(entry => entry.Path != profileEntry.Path);
        return context.WithEntries(others.Append(profileEntry));
    }

    public static Problem MisplacedFileProblem => new(
        "Elasticsearch does not read this file",
        $"to use the file as one profile's elasticsearch.yml, move it next to the Dockerfile, "
            + $"and set {Parameter} in that profile to the file's name; see {Advice.Docs("settings-per-profile")}");

    /// <summary>Refuses each file that is named for one profile, as in <c>cluster/</c>, but would not apply to that profile.</summary>
    /// <param name="isCopied">Returns whether a Dockerfile step copies the given path.</param>
    public static void RefuseIneffective(BuildContext context, Func<string, bool> isCopied, QuorumSettings settings, Findings findings)
    {
        var linkTargets = context.Entries.Select(entry => Path.GetFileName(entry.Target));
        var besideDockerfile = new DirectoryInfo(settings.ImageFolder).GetFiles().Select(file => file.Name);
        var unused = besideDockerfile.Where(name => !isCopied(name)).Except(linkTargets).Order(StringComparer.Ordinal).ToList();
        var manual = Advice.Docs("settings-per-profile");
        foreach (var name in unused.Where(name => IsProfileFile(name) && !IsNamedByAProfile(name, settings)))
        {
            Remedy remedy = $"set {Parameter} in a profile to the name of this file, or delete the file; see {manual}";
            findings.Refuse(name, null, "no profile uses this file, so it is not in the image", remedy);
        }

        var profiles = ParameterFile.ProfilesIn(settings.Root);
        foreach (var path in unused.Concat(context.Entries.Select(entry => entry.Path).Where(JvmOptions.IsOptionsFile)))
        {
            var suffix = OtherFileWithSuffix().Match(path).Groups["suffix"].Value;
            if (!profiles.Contains(suffix)) continue;

            Remedy remedy = $"rename or delete the file; a profile can have its own heap in NodeGroups, and its own settings: {manual}";
            findings.Refuse(path, null, $"the file is named for the profile {suffix}, but all profiles share such a file", remedy);
        }
    }

    private static bool IsNamedByAProfile(string name, QuorumSettings settings)
    {
        var folder = new DirectoryInfo(Path.Combine(settings.Root, ".nuke"));
        var files = folder.Exists ? folder.EnumerateFiles("parameters*.json") : [];
        return name == PathOf(settings)
            || files.Any(file => new JsonText(TextFile.ReadAll(file.FullName)).WithoutComments.Contains($"\"{name}\""));
    }

    [GeneratedRegex(@"^(plugins\.(?<suffix>.+)\.txt|Dockerfile\.(?<suffix>.+)|.*\.(?<suffix>[^./]+)\.options)\z")]
    private static partial Regex OtherFileWithSuffix();

    [GeneratedRegex(@"^elasticsearch[._-][\w.-]+\.ya?ml\z")]
    private static partial Regex ProfileFileName();
}
