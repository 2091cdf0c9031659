using System.Text.RegularExpressions;

namespace Quorum.Images.Config;

/// <summary>Reads <c>plugins.txt</c>: a plugin on each line, as <c>elasticsearch-plugin install</c> takes it.</summary>
internal static partial class PluginList
{
    public const string FileName = "plugins.txt";

    /// <returns>In the file's order, because a plugin may extend an earlier one. Empty without the file.</returns>
    public static List<string> Read(string folder, Findings findings)
    {
        var plugins = new List<string>();
        var path = Path.Combine(folder, FileName);
        if (!File.Exists(path) || TextFile.Read(FileName, File.ReadAllBytes(path), findings) is not { } file) return plugins;
        foreach (var (line, text) in file.Lines)
        {
            var plugin = text.Split('#')[0].Trim();
            if (Login().IsMatch(text))
                findings.Refuse(FileName, line, "the URL has a login, which would stay in the image's history", "use a URL without one");
            else if (Plugin().IsMatch(plugin)) plugins.Add(plugin);
            else if (plugin.Length > 0)
                findings.Refuse(FileName, line, $"\"{plugin}\" is not a plugin", "write one name (analysis-icu) or URL on each line");
        }

        return plugins;
    }

    /// <summary>Adds the plugin for S3, unless the list or a build step names it in some form.</summary>
    public static void AddS3(List<string> plugins, IEnumerable<string> steps)
    {
        const string name = "repository-s3";
        if (!plugins.Concat(steps).Any(each => each.Contains(name, StringComparison.Ordinal))) plugins.Add(name);
    }

    [GeneratedRegex(@"^[^#]*://[^/\s]*@")]
    private static partial Regex Login();

    // An official name, Maven coordinates, or a URL.
    [GeneratedRegex(@"^([a-z][a-z0-9-]*|\w[\w.-]*(:[\w.-]+){2}|https?://[!-~-[""\\]]+)\z")]
    private static partial Regex Plugin();
}
