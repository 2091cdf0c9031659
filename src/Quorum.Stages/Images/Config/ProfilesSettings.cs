using System.Text.RegularExpressions;
using Quorum.Foundation;
using Quorum.Input.Text;
using Quorum.Settings;

namespace Quorum.Images.Config;

/// <summary>
/// A profile's own <c>elasticsearch.yml</c>. It stands beside the Dockerfile, where no COPY takes it, so that it is in no other
/// profile's image.
/// </summary>
internal static partial class ProfilesSettings
{
    private const string Parameter = nameof(QuorumSettings.ElasticsearchYml);

    /// <summary>Returns the file in the image's folder that this run's settings come from.</summary>
    public static string PathOf(QuorumSettings settings) =>
        string.IsNullOrEmpty(settings.ElasticsearchYml) ? SettingsFile.Path : settings.ElasticsearchYml;

    /// <summary>Whether the path is named like <c>elasticsearch.staging.yml</c>.</summary>
    public static bool IsOne(string path) => Name().IsMatch(path);

    /// <summary>Gives <c>config/elasticsearch.yml</c> the content of the profile's file.</summary>
    public static BuildContext Apply(BuildContext context, QuorumSettings settings, Findings findings)
    {
        var path = PathOf(settings);
        if (path == SettingsFile.Path) return context;

        var file = Path.Combine(settings.ImageFolder, path);
        if (!IsOne(path) || !File.Exists(file))
        {
            Remedy remedy = $"put a file such as elasticsearch.staging.yml beside the Dockerfile: {Advice.Docs("settings-per-profile")}";
            findings.Refuse(path, null, $"{Parameter} must name a file elasticsearch.NAME.yml in this folder", remedy);
            return context;
        }

        ContextEntry own = new(SettingsFile.Path, ContextKind.File, executable: false, "", []);
        var others = context.Entries.Where(entry => entry.Path != own.Path);
        own = own with { Content = new(() => File.OpenRead(file)) };
        return context with { Entries = [.. others.Append(own).OrderBy(entry => entry.Path, StringComparer.Ordinal)] };
    }

    public static void WarnInConfig(string path, Findings findings) => findings.Warn(
        path, null, "Elasticsearch does not read this file, and each change of it restarts the nodes of all profiles",
        $"move it beside the Dockerfile, and name it in the profile as {Parameter}: {Advice.Docs("settings-per-profile")}");

    /// <summary>A file that a profile names is left out of the other profiles' images on purpose.</summary>
    public static void WarnIfUnused(string imageFolder, string path, Findings findings)
    {
        var profiles = new DirectoryInfo(Path.Combine(imageFolder, "..", "..", ".nuke"));
        var files = profiles.Exists ? profiles.EnumerateFiles("parameters*.json") : [];
        if (files.Any(file => File.ReadAllText(file.FullName).Contains($"\"{path}\""))) return;

        Remedy naming = $"name it in a profile as {Parameter}: {Advice.Docs("settings-per-profile")}";
        findings.Warn(path, null, "no profile uses it, so it is not in the image", naming);
    }

    [GeneratedRegex(@"^elasticsearch[._-][\w.-]+\.ya?ml\z")]
    private static partial Regex Name();
}
