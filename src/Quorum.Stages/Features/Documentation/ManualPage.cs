namespace Quorum.Features.Documentation;

/// <summary>One page of the documentation.</summary>
/// <param name="file">The page's path from the root of Quorum's repository.</param>
/// <param name="text">Markdown that begins with a heading.</param>
internal sealed class ManualPage(string file, string text)
{
    public string File { get; } = file.Replace('\\', '/');

    public string Name { get; } = NameOf(file);

    public string Text => text;

    public string Title => text.Split('\n', 2)[0].TrimStart('#').Trim();

    /// <summary>Returns the file's name without folder and extension. A README is named after its folder.</summary>
    internal static string NameOf(string path)
    {
        var withoutAnchor = path.ToLowerInvariant().Split('#')[0];
        var parts = withoutAnchor.Replace(".md", "", StringComparison.Ordinal).Split('/', '\\');
        return parts.LastOrDefault(part => part is not ("" or "." or "docs" or "readme"), "contents");
    }
}
