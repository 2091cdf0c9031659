using System.Reflection;
using Quorum.Foundation;
using Quorum.Settings;

namespace Quorum.Documentation;

/// <summary>The command <c>Docs</c>: Quorum's documentation for a repository that has only the package.</summary>
public sealed class Manual(IEnumerable<ManualPage> pages)
{
    public const string Command = "./build.sh Docs";

    private const string Folder = "docs/";

    private const string FirstPage = "concepts";

    /// <summary>A page's last section may have this heading. It names targets that a team's build lacks.</summary>
    private const string OwnSection = "## In Quorum's own repository";

    /// <summary>Released names of pages that were merged or renamed, and where their text is now.</summary>
    private static readonly Dictionary<string, string> FormerNames = new()
    {
        ["applications"] = "access",
        ["first-year"] = "access",
        ["class-b-failure"] = "failed-upgrade",
        ["mutation-results"] = "mutation",
        ["speed"] = "benchmarks",
    };

    /// <summary>Pages about working on Quorum. A team can read them, but they are not in its list.</summary>
    private static readonly string[] OwnPages =
    [
        "architecture", "benchmarks", "mutation", "real-node-results", "rehearsal", "rehearsal-checks", "reshaping-checks",
        "roll-comparison",
    ];

    public IReadOnlyList<ManualPage> Pages { get; } = [.. pages.OrderBy(page => page.Name, StringComparer.Ordinal)];

    /// <summary>True in a repository that has only the packages.</summary>
    internal bool IsForTeam { get; init; }

    internal IEnumerable<ManualPage> Listed => Pages.Where(page => !IsForTeam || !OwnPages.Contains(page.Name));

    /// <summary>The package's pages. Quorum's own repository is read from disk, so that an edit shows without a compile.</summary>
    public static Manual Of(string root, Assembly package)
    {
        var folder = Path.Combine(root, Folder);
        if (Directory.Exists(folder) && Directory.Exists(Path.Combine(root, "src", "Quorum.Build")))
            return new(Directory.EnumerateFiles(folder, "*.md", SearchOption.AllDirectories)
                .Select(file => new ManualPage(Path.GetRelativePath(root, file), File.ReadAllText(file))));

        return new(package.GetManifestResourceNames().Where(name => name.StartsWith(Folder, StringComparison.Ordinal)).Select(name =>
        {
            using var reader = new StreamReader(package.GetManifestResourceStream(name)!);
            return new ManualPage(name, reader.ReadToEnd());
        }))
        {
            IsForTeam = true,
        };
    }

    /// <param name="name">A page's name or path; without one, the pages are listed.</param>
    /// <exception cref="StageException">There is no such page.</exception>
    public string Show(string? name, int width)
    {
        if (string.IsNullOrEmpty(name)) return List();
        var page = Find(name);
        return new TerminalMarkdown(width, link => Follow(page, link)).Render(TextOf(page));
    }

    private string TextOf(ManualPage page)
    {
        if (!IsForTeam) return page.Text;
        return Listed.Contains(page)
            ? page.Text.Split(OwnSection)[0]
            : page.Text.Insert(page.Text.IndexOf('\n'), "\n\nThis page is about Quorum's own repository. Its commands run only there.");
    }

    private ManualPage Find(string typed)
    {
        var name = ManualPage.NameOf(typed);
        if (Pages.FirstOrDefault(page => page.Name == name) is { } found) return found;
        if (FormerNames.TryGetValue(name, out var present)) return Find(present);
        var near = Listed.Where(page => $"{page.Name} {page.Title}".Contains(name, StringComparison.OrdinalIgnoreCase))
            .Select(page => page.Name)
            .Union(TypedText.Closest(name, Listed.Select(page => page.Name)));
        throw new StageException(
            $"There is no page named '{typed}'.",
            string.Concat(near.Select(each => $"{Command} {each}\n")) + $"all pages: {Command}");
    }

    private string List()
    {
        var column = Listed.Max(page => page.Name.Length);
        var groups = Listed.GroupBy(page => Path.GetDirectoryName(page.File)).OrderBy(group => group.Key, StringComparer.Ordinal)
            .Select(group => string.Concat(group.Select(page => $"  {page.Name.PadRight(column)}  {page.Title}\n")));
        return $"Read a page with: {Command} NAME\nNew here? Start with: {Command} {FirstPage}\n\n{string.Join('\n', groups)}";
    }

    /// <returns>How to get there from a terminal; null for a place on the same page.</returns>
    private string? Follow(ManualPage from, string link)
    {
        if (link.Contains(':', StringComparison.Ordinal)) return link;
        var file = new Uri(new Uri($"file:///{from.File}"), link.Split('#')[0]).AbsolutePath[1..].TrimEnd('/');
        if (file == from.File) return null;
        return Pages.FirstOrDefault(page => page.File == file || page.File == $"{file}/README.md") is { } to
            ? $"{Command} {to.Name}"
            : $"{file} in Quorum's source";
    }
}
