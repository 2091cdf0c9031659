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

        ContextEntry profileEntry = new(SettingsFile.Path, ContextKind.File, executable: false, "", []);
        var others = context.Entries.Where(entry => entry.Path != profileEntry.Path);
        profileEntry = profileEntry with { Content = new(() => File.OpenRead(file)) };
        return context with { Entries = [.. others.Append(profileEntry).OrderBy(entry => entry.Path, StringComparer.Ordinal)] };
    }

    public static Problem MisplacedFileProblem => new(
        "Elasticsearch does not read this file",
        $"to use the file as one profile's elasticsearch.yml, move it next to the Dockerfile, "
            + $"and set {Parameter} in that profile to the file's name; see {Advice.Docs("settings-per-profile")}");

    /// <summary>Warns about a profile-specific settings file, unless at least one profile uses it.</summary>
    public static void WarnIfUnused(string imageFolder, string path, Findings findings)
    {
        var profilesFolder = new DirectoryInfo(Path.Combine(imageFolder, "..", "..", ".nuke"));
        var files = profilesFolder.Exists ? profilesFolder.EnumerateFiles("parameters*.json") : [];
        if (files.Any(file => File.ReadAllText(file.FullName).Contains($"\"{path}\""))) return;

        Remedy remedy = $"set {Parameter} in a profile to the name of this file; see {Advice.Docs("settings-per-profile")}";
        findings.Warn(path, null, "no profile uses this file, so it is not in the image", remedy);
    }

    [GeneratedRegex(@"^elasticsearch[._-][\w.-]+\.ya?ml\z")]
    private static partial Regex ProfileFileName();
}
