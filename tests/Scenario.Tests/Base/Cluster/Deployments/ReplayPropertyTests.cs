using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Running;
using Quorum.Models.Kernel;

namespace Quorum.Scenarios.Base.Cluster.Deployments;

public sealed class ReplayPropertyTests
{
    private const int Runs = 150;

    private readonly SeededRandom _random = new SeededRandom(SampleSeed.Value).Fork("replay");

    [Fact]
    public void List_ThatIsPrunedAndStoredAfterEachRun_StaysShortAndHasTheResultOfTheCompleteList()
    {
        var allEntries = new List<HistoryEntry>();
        var history = new DeploymentHistory();
        foreach (var number in Enumerable.Range(1, Runs))
        {
            // The nodes stay unchanged for longer than the list of the last 20 deployments reaches back.
            var mayRoll = number % 50 < 20;
            var entry = new HistoryEntry(number) { Steps = [RandomStep(HistoryReplay.Of(allEntries), $"{number}", mayRoll)] };
            allEntries.Add(entry);
            history = RoundTrip((history with { Entries = [.. history.Entries, entry] }).Pruned());

            Assert.Equal(HistoryStore.TextOf(HistoryReplay.Of(allEntries)), HistoryStore.TextOf(HistoryReplay.Of(history.Entries)));
            Assert.InRange(history.Entries.Count, Math.Min(number, DeploymentHistory.MaxEntries), 3 * DeploymentHistory.MaxEntries);
        }
    }

    private static DeploymentHistory RoundTrip(DeploymentHistory history) =>
        new() { Entries = RecordStore.Parse<List<HistoryEntry>>(HistoryStore.TextOf(history.Entries), HistoryStore.Format)! };

    private DeploymentStep RandomStep(Deployed deployed, string content, bool mayRoll)
    {
        var kind = mayRoll
            ? Pick(StepKind.Nodes, StepKind.Nodes, StepKind.Rollback, StepKind.Stack)
            : Pick(StepKind.Stack, StepKind.Logins, StepKind.Definitions);
        return new(kind, Pick(StepState.Applied, StepState.Applied, StepState.Begun, StepState.Undone))
        {
            Part = new(content) { Manifest = content },
            Changes = [new(new(ItemKind.Setting, "any"), To: content)],
            Point = new(content, new Dictionary<string, string> { ["es-a1"] = $"before {content}" }),
            Rejection = deployed.NextRejection(removesSecrets: false),
        };
    }

    private T Pick<T>(params T[] choices) => choices[_random.NextUInt64() % (ulong)choices.Length];
}
