using Quorum.Scenarios.EndToEnd.Moving;
using Quorum.Scenarios.EndToEnd.Seeds;

namespace Quorum.Bench;

/// <summary>Measures how long writes must pause for <c>MoveIn</c>, compared with a plain snapshot and restore.</summary>
internal static class Moves
{
    private const string Point = "Write pause when moving from 7.17 to 3 real nodes", Peer = "snapshot and restore";
    private const string OldImage = "quorum.test/elasticsearch:7.17.29";
    private const double TargetRatio = 0.2;

    public static async Task RunAsync(Measurements bench)
    {
        if (await bench.Shell.WhyNotAsync("docker", "image", "inspect", OldImage) is { } missing)
        {
            bench.Add(new(Point, "all", "s", []) { Skipped = missing });
            return;
        }

        await using var lab = await Lab.OpenAsync(Shape.Deployed, LabMode.Real);
        await using var old = new OldNode(lab);
        await old.StartAsync(OldImage);
        using var newCluster = await PlainClient.OpenAsync(lab, 0);
        var move = new TimedMove(lab, old, newCluster);

        var shop = await move.MoveLargeIndexAsync();
        bench.Add(new(Point, "1,000,000 documents", "s", [shop.Pause], Peer, [shop.BaselineSeconds]));

        var daily = await move.MoveDailyIndicesAsync();
        bench.Add(new(Point, "300 indices, one changed", "s", [daily.Pause], Peer, [daily.BaselineSeconds])
        {
            Aim = TargetRatio * daily.BaselineSeconds,
        });
        bench.Texts["What the moves printed"] = lab.Printed;
    }
}
