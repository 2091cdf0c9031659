using System.Text.RegularExpressions;
using Quorum.Foundation;

namespace Build.Tests.Documents;

/// <summary>
/// Every link, path, target and option in the documentation exists. <see cref="CommandTests"/> checks the complete commands.
/// </summary>
public sealed class PageNameTests
{
    /// <summary>
    /// Matches paths that a run or a team creates, and paths that refer to the image's folder, a bucket, SSM or CloudWatch.
    /// </summary>
    private const string ExternalPathPattern = @"^(artifacts|cluster|config|\.nuke/temp|images/kibana|state|moved|keystore|ilm|roles|ingest"
        + @"|component-templates|index-templates|indices|slm|synonyms|scripts|CLUSTER)/|\.lock\.json$"
        + @"|^\.nuke/parameters\.(second|restored|trial)\.json$"
        + @"|^build/(CheckFreeze|Migrate|Notify)\.cs$"
        + @"|^\.nuke/packages$|^((container|policy|settings(\.prod)?)\.json|(users(\.prod)?|ops-search-deploy|filebeat|prometheus)\.yml)$"
        + @"|^(hello\.cs|Hello\.java|NAME\.txt|month\.production\.json)$|elasticsearch\.staging\.yml$|/heap\.options$";

    /// <summary>All pages except the changelog, which mentions things that no longer exist.</summary>
    private static readonly Page[] Pages = [.. Page.All.Where(page => page.Name != "CHANGELOG.md")];

    private static readonly string[] Files = [.. FilesBelow(ProcessRun.Repository)];

    [Fact]
    public void Links_OfAllPages_LeadToAFileAndItsHeading()
    {
        var links = Page.All.SelectMany(page => CapturesOf(page, @"\]\(([^):\s]+)\)").Select(link => (Page: page.Name, To: link))).ToList();
        Assert.True(links.Count > 100);
        Assert.All(links, link => Assert.True(Resolves(link.Page, link.To)));
    }

    [Fact]
    public void Paths_OfAllPages_Exist()
    {
        var topFolders = string.Join(
            '|', Directory.GetDirectories(ProcessRun.Repository).Select(topFolder => Regex.Escape(Path.GetFileName(topFolder))));
        var pathPattern = new Regex($@"^({topFolders})/|/$|\w\.(cs|csproj|props|targets|sh|ps1|cmd|md|json|ya?ml|txt|java)$");
        AssertAllKnown(
            page => CapturesOf(page, @"`([\w.][\w./-]*)[` ]").Concat(CapturesOf(page, @"(?m)^    (?:source )?([\w.][\w./-]*/[\w./-]+)"))
                .Where(word => pathPattern.IsMatch(word) && !Regex.IsMatch(word, ExternalPathPattern) && !word.StartsWith("..")),
            path => path.Contains('/')
                ? Path.Exists(Path.Combine(ProcessRun.Repository, path))
                : Files.Any(file => Path.GetFileName(file) == path));
    }

    /// <summary>
    /// A word such as <c>RestoreData</c> on a page must be a target, a parameter, or another name that exists in the code.
    /// </summary>
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Targets_OfAllPages_Exist()
    {
        var words = Files.Where(file => Path.GetExtension(file) is ".cs" or ".props" or ".csproj" or ".json")
            .SelectMany(file => Regex.Matches(File.ReadAllText(file), @"\b[A-Z][a-z]\w*").Select(word => word.Value))
            .ToHashSet();
        AssertAllKnown(page => CapturesOf(page, @"`([A-Z][a-z][A-Za-z]*)`"), words.Contains);
        AssertAllKnown(page => CapturesOf(page, @"`([A-Z][a-z]\w*) (?:--|/)"), BuildSchema.Targets.Contains);
    }

    [Fact]
    public void Options_OfAllPages_Exist()
    {
        string[] extraOptions =
            ["help", "profile", "root", "skip", "verbosity", "shell-completion", "name", "workflows-repository", "workflows-commit"];
        var options = BuildSchema.Parameters.Keys.Select(InputProblem.Kebab).Concat(extraOptions).ToHashSet();
        AssertAllKnown(page => CapturesOf(page, @"`(?:[A-Z]\w+ )?--([a-z-]+)"), options.Contains);
    }

    private static void AssertAllKnown(Func<Page, IEnumerable<string>> namesOf, Func<string, bool> isKnown)
    {
        var mentions = Pages.SelectMany(page => namesOf(page).Distinct().Select(name => (Page: page.Name, Name: name))).ToList();
        Assert.True(mentions.Count > 3, $"only {mentions.Count} names were found");
        var unknown = mentions.Where(each => !isKnown(each.Name)).Select(each => $"{each.Page}: {each.Name}").ToList();
        Assert.True(unknown.Count == 0, string.Join('\n', unknown));
    }

    private static IEnumerable<string> CapturesOf(Page page, string pattern) =>
        Regex.Matches(page.Text, pattern).Select(match => match.Groups[1].Value);

    private static bool Resolves(string page, string link)
    {
        var file = link.StartsWith('#') ? page : Path.Combine(Path.GetDirectoryName(page)!, link.Split('#')[0]);
        if (!Path.Exists(Path.Combine(ProcessRun.Repository, file))) return false;
        return link.Split('#') is not [_, var anchor] || CapturesOf(new Page(file), @"(?m)^#+ (.*)$").Select(Anchor).Contains(anchor);
    }

    /// <summary>Returns the anchor that GitHub generates for a heading.</summary>
    private static string Anchor(string heading) => Regex.Replace(heading.ToLowerInvariant(), @"[^\w -]", "").Replace(' ', '-');

    private static IEnumerable<string> FilesBelow(string folder) => Directory.GetFiles(folder).Concat(
        Directory.GetDirectories(folder)
            .Where(subfolder => Path.GetFileName(subfolder) is not (".git" or "bin" or "obj" or "temp" or "artifacts"))
            .SelectMany(FilesBelow));
}
