using System.Reflection;
using Quorum.Base.Input.Settings;
using Quorum.Base.Input.Text;
using Quorum.Foundation;

namespace Quorum.Features.Documentation;

/// <summary>Shows Quorum's documentation for the <c>Docs</c> command, even in a repository without Quorum's source.</summary>
internal sealed class Manual(IEnumerable<ManualPage> pages)
{
    private const string Folder = "docs/";

    private const string FirstPage = "concepts";

    /// <summary>The heading of an optional last section of a page, which covers targets that exist only in Quorum's own build.</summary>
    private const string ContributorHeading = "## In Quorum's own repository";

    private const string ContributorPageNote = "This page is about Quorum's own repository. Its commands run only there.";

    /// <summary>The page that explains each target. A target such as <c>Plan</c> needs no entry, because a page has its name.</summary>
    private static readonly (string Page, string[] Targets)[] TargetPages =
    [
        ("access", ["Application", "Connect", "Curl", "Logs", "Reader"]),
        ("alarms", ["TestAlarm"]),
        ("benchmarks", ["Bench"]),
        ("cluster-folder", ["Export"]),
        ("concepts", ["Deploy", "PushToEcr", "SmokeTestCluster"]),
        ("containers", ["LocalDown", "LocalUp"]),
        ("expired-certificate", ["RenewCertificates"]),
        ("getting-to-aws", ["Bootstrap", "PinAmi"]),
        ("history", ["RenewDue", "Rollback"]),
        ("image", ["BuildImage", "PinBaseImage"]),
        ("log-shippers", ["Shipper"]),
        ("metrics", ["Monitoring"]),
        ("move-in", ["MoveIn"]),
        ("patch", ["NextPatch"]),
        ("prove-it", ["Drill"]),
        ("real-node-results", ["TestContainers"]),
        ("rehearsal", ["Rehearse"]),
        ("restore", ["RestoreData"]),
        ("rollout", ["RefreshInstances", "RollService"]),
        ("runbooks", ["Status"]),
        ("secrets", ["RotateSecrets"]),
        ("slot-lost", ["WipeSlot"]),
        ("snapshots", ["RestoreDrill", "Snapshot"]),
        ("stack", ["ProvisionInfra"]),
        ("targets", ["Docs", "TestFormat", "TestScheduled"]),
        ("tear-down", ["Destroy"]),
        ("testing", ["Test", "TestScenarios"]),
        ("updating", ["Update"]),
        ("when-a-run-fails", ["Smoke", "StartSlots", "Verify"]),
        ("your-repository", ["New", "Pack"]),
    ];

    /// <summary>Holds the pages about developing Quorum itself. A team can open them by name, but they are not listed.</summary>
    private const string ContributorFolder = "contributing";

    /// <summary>The folders, in the order in which they are listed.</summary>
    private static readonly string[] Sections = ["getting-started", "tasks", "guides", "runbooks", "reference", ContributorFolder];

    public IReadOnlyList<ManualPage> Pages { get; } = [.. pages.OrderBy(page => page.Name, StringComparer.Ordinal)];

    /// <summary>True in a team's repository, which has Quorum's NuGet packages but not its source.</summary>
    internal bool IsTeamRepository { get; init; }

    internal IEnumerable<ManualPage> VisiblePages => Pages.Where(page => !IsTeamRepository || SectionOf(page) != ContributorFolder);

    /// <summary>
    /// Reads the pages that are embedded in the package. In Quorum's own repository they are read from disk, so that edits show without
    /// recompiling.
    /// </summary>
    public static Manual Of(string root, Assembly package)
    {
        var changelog = new ManualPage(Changelog.FileName, Changelog.Packaged.Text);
        var folder = Path.Combine(root, Folder);
        var isQuorumRepository = Directory.Exists(folder) && Directory.Exists(Path.Combine(root, "src", "Quorum.Build"));
        if (isQuorumRepository)
        {
            var files = Directory.EnumerateFiles(folder, "*.md", SearchOption.AllDirectories);
            var onDisk = files.Select(file => new ManualPage(Path.GetRelativePath(root, file), TextFile.ReadAll(file)));
            return new([.. onDisk, changelog]);
        }

        var names = package.GetManifestResourceNames().Where(name => name.StartsWith(Folder, StringComparison.Ordinal));
        var pages = names.Select(name => new ManualPage(name, package.ReadText(name)));
        return new([.. pages, changelog]) { IsTeamRepository = true };
    }

    /// <param name="name">A page's name or path, or a target's name; without one, the pages are listed.</param>
    /// <exception cref="StageException">There is no such page.</exception>
    public string Show(string? name, int width)
    {
        if (string.IsNullOrEmpty(name)) return List();

        var page = Find(name);
        return new TerminalMarkdown(width, link => DescribeLink(page, link)).Render(TextOf(page));
    }

    /// <summary>Returns the page's folder. The few pages outside the folders are listed among the guides.</summary>
    private static string SectionOf(ManualPage page) => page.File.Split('/') is [_, var folder, _] ? folder : "guides";

    private string TextOf(ManualPage page)
    {
        if (!IsTeamRepository) return page.Text;
        if (VisiblePages.Contains(page)) return page.Text.Split(ContributorHeading)[0];

        var endOfTitle = page.Text.IndexOf('\n');
        return page.Text.Insert(endOfTitle, $"\n\n{ContributorPageNote}");
    }

    private ManualPage Find(string requestedName)
    {
        var name = ManualPage.NameOf(requestedName);
        var found = Pages.FirstOrDefault(page => page.Name == name);
        if (found is not null) return found;
        if (PageOfTarget(name) is { } targetPage) return Find(targetPage);

        var suggestions = string.Concat(SimilarNames(name).Select(similar => $"{Advice.Docs(similar)}\n"));
        throw new StageException($"There is no page named '{requestedName}'.", $"{suggestions}all pages: {Advice.Docs()}");
    }

    private static string? PageOfTarget(string name) =>
        Array.Find(TargetPages, row => row.Targets.Any(target => TypedText.Normalize(target) == TypedText.Normalize(name))).Page;

    private IEnumerable<string> SimilarNames(string name)
    {
        var substringMatches = VisiblePages
            .Where(page => $"{page.Name} {page.Title}".Contains(name, StringComparison.OrdinalIgnoreCase))
            .Select(page => page.Name)
            .OrderByDescending(similar => similar.StartsWith(name, StringComparison.Ordinal));
        var closest = TypedText.AllNearest(name, VisiblePages.Select(page => page.Name));
        return substringMatches.Union(closest);
    }

    private string List()
    {
        var nameWidth = VisiblePages.Max(page => page.Name.Length);
        var folders = VisiblePages
            .GroupBy(SectionOf)
            .OrderBy(folder => Array.IndexOf(Sections, folder.Key))
            .Select(folder => $"{folder.Key}:\n{string.Concat(folder.Select(Line))}");

        return $"Read a page with: {CommandFor("NAME")}\n"
            + $"New here? Start with: {CommandFor(FirstPage)}\n\n"
            + string.Join('\n', folders);

        string Line(ManualPage page) => $"  {page.Name.PadRight(nameWidth)}  {page.Title}\n";
    }

    /// <returns>How to reach the link's target from a terminal, or null if it is on the same page.</returns>
    private string? DescribeLink(ManualPage from, string link)
    {
        var isAbsolute = link.Contains(':', StringComparison.Ordinal);
        if (isAbsolute) return link;

        var withoutAnchor = link.Split('#')[0];
        var target = new Uri(new Uri($"file:///{from.File}"), withoutAnchor);
        var file = target.AbsolutePath[1..].TrimEnd('/');
        if (file == from.File) return null;

        var targetPage = Pages.FirstOrDefault(page => page.File == file || page.File == $"{file}/README.md");
        return targetPage is null ? $"{file} in Quorum's source" : CommandFor(targetPage.Name);
    }

    private static string CommandFor(string page) => ShellSyntax.Current.Write(Advice.Docs(page).ToCommand(propagated: []));
}
