namespace Quorum.Documentation;

/// <param name="file">Its path from the root of Quorum's repository.</param>
/// <param name="text">Markdown that begins with a heading.</param>
public sealed class ManualPage(string file, string text)
{
    public string File { get; } = file.Replace('\\', '/');

    public string Name { get; } = NameOf(file);

    public string Text => text;

    public string Title => text.Split('\n', 2)[0].TrimStart('#').Trim();

    /// <summary>The file's name without folder and ending. A README is named after its folder.</summary>
    internal static string NameOf(string path) =>
        path.ToLowerInvariant().Split('#')[0].Replace(".md", "", StringComparison.Ordinal).Split('/', '\\')
            .LastOrDefault(part => part is not ("" or "." or "docs" or "readme"), "contents");
}
