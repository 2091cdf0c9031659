using System.Text.RegularExpressions;
using Quorum.Base.Input.Settings;
using Quorum.Base.Input.Text;
using Quorum.Foundation;

namespace Quorum.Features.Images.Config;

/// <summary>
/// Reads <c>plugins.txt</c>, which lists one plugin per line in the form that <c>elasticsearch-plugin install</c> accepts.
/// </summary>
internal static partial class PluginList
{
    public const string FileName = "plugins.txt";
    public const string PluginsYmlPath = "config/elasticsearch-plugins.yml";

    private const string VersionVariable = "${ELASTICSEARCH_VERSION}";

    /// <summary>
    /// The names of Elastic's official plugins since version 7.17. The installer skips plugins that have become built-in modules.
    /// </summary>
    private static readonly string[] OfficialPlugins =
    [
        .. """
            analysis-icu analysis-kuromoji analysis-nori analysis-phonetic analysis-smartcn analysis-stempel analysis-ukrainian
            discovery-azure-classic discovery-ec2 discovery-gce ingest-attachment mapper-annotated-text mapper-murmur3 mapper-size
            microsoft-graph-authz repository-azure repository-gcs repository-hdfs repository-s3 store-smb transport-nio
            """.Split(),
    ];

    /// <returns>The plugins in the file's order, because a plugin may extend an earlier plugin. Empty if the file does not exist.</returns>
    public static List<string> Read(string folder, string version, PluginZips zips, Findings findings)
    {
        var path = Path.Combine(folder, FileName);
        if (!File.Exists(path)) return [];

        var file = TextFile.Read(FileName, File.OpenRead(path), findings);
        if (file is null) return [];

        var plugins = new List<string>();
        foreach (var (line, text) in file.Lines)
        {
            var plugin = VersionReference().Replace(WithoutComment(text).Trim(), version);
            CheckVersion(line, plugin, version, findings);

            var isZip = PluginZips.IsZip(plugin);
            var problem = isZip ? zips.ProblemWith(plugin) : ProblemWith(text, plugin);
            if (problem is not null) findings.Refuse(FileName, line, problem.What, problem.Remedy);
            else if (isZip) plugins.Add(zips.Register(plugin));
            else if (plugin.Length > 0) plugins.Add(plugin);

            if (problem is null && !isZip) CheckName(line, plugin, findings);
        }

        return plugins;
    }

    /// <summary>Adds the repository-s3 plugin, unless the plugin list or a Dockerfile step already mentions it.</summary>
    public static void AddS3(List<string> plugins, IEnumerable<string> steps)
    {
        const string name = "repository-s3";
        var isMentioned = plugins.Concat(steps).Any(each => each.Contains(name, StringComparison.Ordinal));
        if (!isMentioned) plugins.Add(name);
    }

    /// <summary>
    /// Checks <c>elasticsearch-plugins.yml</c>. At every startup, a node installs the plugins listed there and removes all others.
    /// </summary>
    public static void CheckPluginsYml(string path, string text, IEnumerable<string> plugins, Findings findings)
    {
        var listed = text.Split('\n').SelectMany(line => WithoutComment(line).Split([.. " \t\r\"',{}[]"]));

        // The query of a URL is cut off, because it may hold a token.
        var removed = plugins.Except(listed).Select(plugin => plugin.Split('?')[0]).ToList();

        Remedy remedy = $"list all plugins in {FileName}, and delete {path}";
        if (removed.Count > 0)
        {
            var problem = $"at startup, a node removes the plugins that this file does not list: {Words.List(removed)}";
            findings.Refuse(path, null, problem, remedy);
        }
        else
        {
            const string problem = "a node downloads the plugins in this file at each start, and does not start if a download fails";
            findings.Warn(path, null, problem, remedy);
        }
    }

    private static string WithoutComment(string line) => line.Split('#')[0];

    /// <summary>
    /// Warns about an unknown plugin name. This is not an error, because a newer Elasticsearch version may have new plugins.
    /// </summary>
    private static void CheckName(int line, string plugin, Findings findings)
    {
        if (plugin.Length == 0 || plugin.Contains(':') || OfficialPlugins.Contains(plugin)) return;

        var nearest = TypedText.Nearest(plugin, OfficialPlugins);
        Remedy remedy = nearest is null ? $"for a third-party plugin, write its URL or zip file" : $"did you mean {nearest}?";
        var problem = $"{plugin} is not in Quorum's list of Elastic's plugins. Unless Elastic added it recently, the image would not build";
        findings.Warn(FileName, line, problem, remedy);
    }

    private static void CheckVersion(int line, string plugin, string version, Findings findings)
    {
        var withoutHost = plugin.Split('/', 4)[^1];
        var versions = Version().Matches(withoutHost).Select(found => found.Value).ToList();
        if (versions.Count == 0 || versions.Contains(version)) return;

        findings.Warn(
            FileName,
            line,
            $"the plugin seems to be for {versions[0]}, but ElasticsearchVersion is {version}",
            $"replace {versions[0]} with {VersionVariable}; most plugins install only on the version that they were built for");
    }

    /// <returns>Null when the line names a plugin or is blank.</returns>
    private static Problem? ProblemWith(string lineText, string plugin)
    {
        if (UrlCredentials().IsMatch(lineText))
            return new("the URL contains credentials, which would stay in the image's history", "use a URL without credentials");

        if (plugin.Contains("${", StringComparison.Ordinal))
            return new(
                $"this line has an unsupported variable. {VersionVariable} is the only variable that is expanded",
                "replace the unsupported variable with its value");

        if (plugin.Length > 0 && !ValidPlugin().IsMatch(plugin))
            return new($"\"{plugin}\" is not a plugin", "write one name (analysis-icu), URL or zip file on each line");

        return null;
    }

    [GeneratedRegex(@"\$(ELASTICSEARCH_VERSION\b|\{ELASTICSEARCH_VERSION\})")]
    private static partial Regex VersionReference();

    // Matches an Elasticsearch version (5.x to 19.x) in a plugin's URL or file name. A lower number, such as 1.0.0, is assumed to be the
    // plugin's own version.
    [GeneratedRegex(@"(?<![0-9.])([5-9]|1[0-9])\.[0-9]+\.[0-9]+")]
    private static partial Regex Version();

    [GeneratedRegex(@"^[^#]*://[^/\s]*@")]
    private static partial Regex UrlCredentials();

    // A plugin is an official name, Maven coordinates, or a URL.
    [GeneratedRegex(@"^([a-z][a-z0-9-]*|\w[\w.-]*(:[\w.-]+){2}|https?://[!-~-[""\\]]+)\z")]
    private static partial Regex ValidPlugin();
}
