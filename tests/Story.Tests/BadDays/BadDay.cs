using System.Reflection;
using System.Text.RegularExpressions;
using static Quorum.Testing.PromiseBrokenException;

namespace Quorum.Stories.BadDays;

/// <summary>
/// One row of the table of bad days. <paramref name="SetUp"/> spoils a settled cluster. Then a <see cref="Follower"/> runs only what is
/// printed, and must end with a green cluster that has its documents and nothing left over.
/// </summary>
/// <remarks>The table is every static field of type <c>BadDay[]</c> in this project, so a new file of rows needs no entry here.</remarks>
/// <param name="Story">What has happened, in a few words.</param>
internal sealed record BadDay(string Name, string Story, Func<Lab, Task> SetUp)
{
    /// <summary>Far above what any day needs. A day that hangs becomes a failure with what it printed.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    public static IReadOnlyList<BadDay> All => field ??=
    [
        .. typeof(BadDay).Assembly.GetTypes().OrderBy(type => type.Name, StringComparer.Ordinal)
            .SelectMany(type => type.GetFields(BindingFlags.Public | BindingFlags.Static))
            .Where(rows => rows.FieldType == typeof(BadDay[]))
            .SelectMany(rows => (BadDay[])rows.GetValue(null)!),
    ];

    /// <summary>Its page in <c>docs/runbooks</c>, without the extension. The set-up must cause that page's trouble.</summary>
    public string? Runbook { get; init; }

    /// <summary><c>TestContainers</c> plays it too, as <c>day-NAME</c>.</summary>
    public bool OnRealNodes { get; init; }

    /// <summary>What the parameters file has before the first deployment. The default is three slots.</summary>
    public (string Name, string Value)[] Parameters { get; init; } = [];

    public Shape Shape => Shape.Settled.With(Parameters);

    /// <summary>It plays a whole law, so <c>Test</c> leaves it to CI.</summary>
    public bool IsLong { get; init; }

    /// <summary>What memory cannot show of this day; null for most.</summary>
    public string? NeedsProcess { get; init; }

    /// <summary>The follower's first command.</summary>
    public string Begins { get; init; } = "Status";

    /// <summary>What a person does by hand, once, when the advice that is followed has these words.</summary>
    public (string Words, Func<Lab, Task> Do)[] ByHand { get; init; } = [];

    /// <summary>Advice with these words is for another case than this day's, so the next line is followed.</summary>
    public string[] PassesOver { get; init; } = [];

    /// <summary>The follower runs only the first command of each advice, and then looks at <c>Status</c> again.</summary>
    public bool IsForgetful { get; init; }

    /// <summary>Is told each command before the follower runs it, for example to look before a confirmation.</summary>
    public Func<Lab, string, Task>? BeforeEach { get; init; }

    /// <summary>Regular expressions. Each must match what was printed, the set-up's commands included.</summary>
    public string[] Prints { get; init; } = [];

    /// <summary>Regular expressions of which none may match.</summary>
    public string[] NeverPrints { get; init; } = [];

    /// <summary>How many each index has in the end.</summary>
    public (string Index, int Count)[] Documents { get; init; } = [(Lab.Books, Lab.BookCount)];

    /// <summary>Further checks of the end.</summary>
    public Func<Lab, Task>? Afterwards { get; init; }

    /// <returns>The commands that were followed, and how it ended.</returns>
    /// <exception cref="PromiseBrokenException">With all that was printed.</exception>
    /// <remarks>What was printed is kept in <c>artifacts/bad-days</c>.</remarks>
    public async Task<string> PlayAsync(Lab lab)
    {
        lab.Begin(Limit);
        try
        {
            await SetUp(lab);
            await RequireTroubleAsync(lab, isThere: true);
            var followed = await new Follower(lab, this).FollowAsync();
            await RequireGoodEndAsync(lab);
            await RequireTroubleAsync(lab, isThere: false);
            return $"{string.Join(" → ", followed)}: green, {Documents.Sum(index => index.Count)} documents";
        }
        catch (Exception broken)
        {
            throw new PromiseBrokenException($"{(broken is PromiseBrokenException ? broken.Message : broken)}\n{lab.Printed}");
        }
        finally
        {
            var folder = Directory.CreateDirectory(Path.Combine(ProcessRun.Repository, "artifacts", "bad-days"));
            await File.WriteAllTextAsync(Path.Combine(folder.FullName, $"{Name}.txt"), lab.Printed, CancellationToken.None);
        }
    }

    private async Task RequireTroubleAsync(Lab lab, bool isThere)
    {
        if (Runbook is null) return;

        var hasTrouble = RunbookTroubles.ByRunbook[Runbook];
        var wrong = isThere ? "the set-up has not caused" : "the day has not ended";
        Require(await hasTrouble(lab) == isThere, $"{wrong} the trouble of the runbook {Runbook}");
    }

    private async Task RequireGoodEndAsync(Lab lab)
    {
        foreach (var words in Prints) Require(Regex.IsMatch(lab.Printed, words), $"nothing printed matches: {words}");
        foreach (var words in NeverPrints) Require(!Regex.IsMatch(lab.Printed, words), $"it printed: {Regex.Match(lab.Printed, words)}");
        // ECS ends a deployment at the node's next health check, which a real node gets every 30 seconds.
        var status = lab.IsReal ? await lab.UntilAsync(now => now.Deployments is []) : await lab.StatusAsync();
        var seen = string.Join("; ", [$"{status.Health}", .. status.Deployments, .. status.Errors]);
        Require(Lab.IsWhole(status), $"the cluster is not green with all its slots: {seen}");
        Require(status is { Leftovers: [], Reshaping: [], Errors: [], IsBeingChanged: false }, "something is left behind");
        var client = await lab.ClientAsync();
        var own = (await client.IndexSettingsAsync(lab.Cancellation)).Select(index => index.Name)
            .Where(name => name.StartsWith("quorum-", StringComparison.Ordinal)).ToList();
        Require(own is [], $"indices are left behind: {string.Join(", ", own)}");
        foreach (var (index, count) in Documents)
        {
            await client.RefreshAsync(index, lab.Cancellation);
            var found = await client.CountAsync(index, lab.Cancellation);
            Require(found == count, $"{index} has {found} documents, and should have {count}");
        }
        if (Afterwards is not null) await Afterwards(lab);
    }
}
