using Quorum.Scenarios.EndToEnd.Moving;
using Quorum.Scenarios.EndToEnd.Seeds;

namespace Quorum.Bench;

/// <summary>Measures how long writes must pause for <c>MoveIn</c>, compared with two ways to restore the same snapshots by hand.</summary>
internal static class Moves
{
    private const string Heading = "Write pause when moving from 7.17 to 3 real nodes";
    private const string OldImage = "quorum.test/elasticsearch:7.17.29";
    private const double TargetRatio = 0.2;

    public static async Task RunAsync(Measurements bench)
    {
        if (await bench.Shell.WhyNotAsync("docker", "image", "inspect", OldImage) is { } skipReason)
        {
            bench.Add(new(Heading, "all", "s", []) { Skipped = skipReason });
            return;
        }

        await using var lab = await Lab.OpenAsync(Shape.Deployed, LabMode.Real);
        await using var old = new OldNode(lab);
        await old.StartAsync(OldImage);
        using var newCluster = await PlainClient.OpenAsync(lab, 0);
        var move = new TimedMove(lab, old, newCluster);

        await CompareAsync("1,000,000 documents", await move.MoveLargeIndexAsync(), targetRatio: null);
        await CompareAsync("300 indices, one changed", await move.MoveDailyIndicesAsync(), TargetRatio);
        bench.Texts["What the moves printed"] = lab.Transcript;

        async Task CompareAsync(string label, MoveTimes quorumTimes, double? targetRatio)
        {
            var manual = new ManualMove(lab, old, newCluster, quorumTimes);
            await manual.RegisterRepositoryAsync();
            var incremental = await manual.RestoreChangesAsync();
            var full = await manual.RestoreEverythingAsync();
            await manual.CleanUpAsync();

            bench.Add(new(Heading, label, "s", [quorumTimes.PauseSeconds], "incremental restore", [incremental]));
            bench.Add(new(Heading, label, "s", [quorumTimes.PauseSeconds], "full restore", [full]) { Aim = targetRatio * full });
        }
    }
}
