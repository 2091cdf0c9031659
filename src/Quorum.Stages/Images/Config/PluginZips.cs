using System.Text.RegularExpressions;
using Quorum.Foundation;

namespace Quorum.Images.Config;

/// <summary>Finds the zip files of the image's folder that <c>plugins.txt</c> names.</summary>
/// <param name="files">Says for each <c>.zip</c> of the folder whether it begins as a zip file does.</param>
/// <param name="baseMayHaveThem">True for a team's own base image, which may have a <c>file:</c> URL's file.</param>
internal sealed partial class PluginZips(IReadOnlyDictionary<string, bool> files, bool baseMayHaveThem)
{
    private const string Scheme = "file:", Place = "/tmp/quorum-plugins";

    private readonly List<string> _used = [];

    /// <summary>The files that the image needs, by their paths in the folder.</summary>
    public IReadOnlyList<string> Used => _used;

    public IEnumerable<string> CopySteps => _used.Select(path => $"COPY {path} {Place}/{path}");

    public static bool IsZip(string plugin) => Zip().IsMatch(plugin);

    /// <returns>Null when the zip file can be installed.</returns>
    public Problem? ProblemWith(string plugin)
    {
        var path = Find(plugin);
        if (path is null && baseMayHaveThem && IsUrl(plugin)) return null;

        if (path is null)
        {
            var missing = IsUrl(plugin) ? Path.GetFileName(plugin) : plugin;
            return new($"images/elasticsearch has no {missing}", "put the zip file there, and not in .dockerignore");
        }

        return files[path] ? null : new($"{path} is not a zip file", "download it again, or run git lfs pull");
    }

    /// <returns>The URL from which the installer reads the zip file.</returns>
    public string Use(string plugin)
    {
        var path = Find(plugin);
        if (path is null) return plugin;

        if (!_used.Contains(path)) _used.Add(path);
        return $"{Scheme}//{Place}/{path}";
    }

    private static bool IsUrl(string plugin) => plugin.StartsWith(Scheme, StringComparison.Ordinal);

    // A URL has the path of the machine where it was first written, so only its file's name counts.
    private string? Find(string plugin)
    {
        var candidates = files.Keys.OrderBy(path => path.Length);
        return IsUrl(plugin)
            ? candidates.FirstOrDefault(path => Path.GetFileName(path) == Path.GetFileName(plugin))
            : candidates.FirstOrDefault(path => path == plugin || $"./{path}" == plugin);
    }

    [GeneratedRegex(@"^(file:)?[\w./][\w./+-]*\.zip\z")]
    private static partial Regex Zip();
}
