using Quorum.Rollout;
using Quorum.Rollout.Reporting;

namespace Quorum.Scenarios.EndToEnd;

public sealed class RestartTimesTests
{
    [Fact]
    public void Roll_OfTwoSets_HasEachSecondInOnePart()
    {
        static DateTimeOffset At(int second) => DateTimeOffset.UnixEpoch.AddSeconds(second);
        static JournalEntry Step(int second, DecisionKind kind, params string[] slots) => new(At(second), $"{kind}", slots, "");
        JournalEntry[] journal =
        [
            Step(1, DecisionKind.OpenSet, "a"), Step(2, DecisionKind.Stop), Step(4, DecisionKind.Start), Step(11, DecisionKind.Unsuppress),
            Step(16, DecisionKind.CloseSet), Step(22, DecisionKind.OpenSet, "b", "c"), Step(22, DecisionKind.Stop),
            Step(23, DecisionKind.Start), Step(30, DecisionKind.Unsuppress), Step(33, DecisionKind.CloseSet),
            Step(34, DecisionKind.Complete),
        ];

        var sets = RestartTimes.Of(journal, new Dictionary<string, DateTimeOffset> { ["a"] = At(7), ["b"] = At(24), ["c"] = At(25) });

        Assert.Equal(["a: 1 2 3 4 5 6", "b c: 0 1 2 5 3 1"], sets.Select(set => $"{set.Slots}: {string.Join(' ', set.Seconds)}"));
    }
}
