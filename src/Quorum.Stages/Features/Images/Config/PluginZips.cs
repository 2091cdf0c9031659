using System.Text.RegularExpressions;
using Quorum.Foundation;

namespace Quorum.Features.Images.Config;

/// <summary>Finds the zip files that <c>plugins.txt</c> lists in the image's folder.</summary>
/// <param name="files">Maps each <c>.zip</c> file in the folder to whether it has a valid zip header.</param>
/// <param name="hasCustomBaseImage">True for a custom base image, which may already contain the file that a <c>file:</c> URL refers
/// to.</param>
internal sealed partial class PluginZips(IReadOnlyDictionary<string, bool> files, bool hasCustomBaseImage)
{
    private const string Scheme = "file:", ImageFolder = "/tmp/quorum-plugins";

    private readonly List<string> _used = [];

    /// <summary>The plugin zip files to copy into the image, as paths relative to <c>images/elasticsearch</c>.</summary>
    public IReadOnlyList<string> UsedFiles => _used;

    public IEnumerable<string> CopySteps => _used.Select(path => $"COPY {path} {ImageFolder}/{path}");

    public static bool IsZip(string plugin) => Zip().IsMatch(plugin);

    /// <returns>Null when the zip file can be installed.</returns>
    public Problem? ProblemWith(string plugin)
    {
        var path = Find(plugin);
        if (path is null && hasCustomBaseImage && IsUrl(plugin)) return null;

        if (path is null)
        {
            var missing = IsUrl(plugin) ? Path.GetFileName(plugin) : plugin;
            return new($"images/elasticsearch has no {missing}", "put the zip file there, and do not exclude it in .dockerignore");
        }

        return files[path] ? null : new($"{path} is not a zip file", $"download it again, or run {ShellCommand.Of("git lfs pull")}");
    }

    /// <returns>The URL from which the installer reads the zip file.</returns>
    public string Register(string plugin)
    {
        var path = Find(plugin);
        if (path is null) return plugin;

        if (!_used.Contains(path)) _used.Add(path);
        return $"{Scheme}//{ImageFolder}/{path}";
    }

    private static bool IsUrl(string plugin) => plugin.StartsWith(Scheme, StringComparison.Ordinal);

    // For a URL such as file:///home/ann/plugin.zip, search the image's folder for plugin.zip. The rest of the path is valid only on the
    // author's machine.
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
