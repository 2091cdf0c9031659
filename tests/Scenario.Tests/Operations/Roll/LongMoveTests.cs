using System.Text.Json.Nodes;
using Quorum.Scenarios.EndToEnd;

namespace Quorum.Scenarios.Operations.Roll;

/// <summary>
/// A node runs only two outgoing recoveries at a time, so two long shard moves block all other recoveries from that node.
/// </summary>
public sealed class LongMoveTests : LabScenario
{
    internal static readonly EndToEndTest RecoveryCase = EndToEndTest.Of<LongMoveTests>(
        "long-moves",
        "a Restart cancels the two long moves that hold back its replicas",
        scenario => scenario.Restart_WhoseReplicasQueueBehindLongMoves_CancelsTheMoves());

    internal static readonly EndToEndTest WriteProofCase = EndToEndTest.Of<LongMoveTests>(
        "long-moves-proof",
        "a Restart has its write proof although long moves occupy every node",
        scenario => scenario.Restart_WhileLongMovesOccupyEveryNode_HasItsWriteProof());

    private const int Shards = 2, DocumentBytes = 200_000;
    private const string NodeFilterSetting = "index.routing.allocation.include._name";

    private static readonly Move[] Moves = [new("es-b1", "es-c1", "es-a1"), new("es-c1", "es-a1", "es-b1"), new("es-a1", "es-b1", "es-c1")];

    /// <summary>
    /// A real node throttles by pausing all recoveries after each 512 KiB chunk. At a very low rate, that pause would continue after the
    /// move is cancelled.
    /// </summary>
    private (int Documents, string Rate) Load => Lab.IsReal ? (240, "128kb") : (20, "4kb");

    [Fact]
    public Task Restart_WhoseReplicasQueueBehindLongMoves_CancelsTheMoves() => RestartAsync(Moves[..1], "--write-proof false");

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Restart_WhileLongMovesOccupyEveryNode_HasItsWriteProof() =>
        Assert.Contains("none lost", await RestartAsync(Moves, "--write-proof true"));

    private async Task<string> RestartAsync(Move[] moves, string options)
    {
        await SetAsync("cluster.routing.rebalance.enable", "none");
        foreach (var move in moves) await FillAsync(move);
        await SetAsync("indices.recovery.max_bytes_per_sec", Load.Rate);
        foreach (var move in moves) await BeginAsync(move);

        var run = await Lab.MustAsync($"Restart --slot-to-restart es-a1 {options}");

        var copies = await (await Lab.ClientAsync()).ShardsAsync(Lab.Cancellation);
        Assert.Contains("cancel long shard moves", run.Output);
        Assert.DoesNotContain(copies, copy => copy.Index == moves[0].Index && copy.NodeName == moves[0].To);

        foreach (var move in moves) await Lab.SendAsync("DELETE", $"/{move.Index}");
        await SetAsync("indices.recovery.max_bytes_per_sec", null);
        await SetAsync("cluster.routing.rebalance.enable", null);
        return run.Output;
    }

    private async Task FillAsync(Move move)
    {
        var index = move.Index;
        var settings = new JsonObject { ["index.number_of_shards"] = Shards, [NodeFilterSetting] = move.From };
        await Lab.SendAsync("PUT", $"/{index}", $$$"""{"settings":{{{settings}}},"mappings":{"dynamic":false}}""");

        var client = await Lab.ClientAsync();
        var (random, noise) = (new Random(1), new byte[DocumentBytes]);
        for (var number = 0; number < Load.Documents; number++)
        {
            random.NextBytes(noise);
            await client.CreateDocumentAsync(index, $"{number}", $$"""{"noise":"{{Convert.ToBase64String(noise)}}"}""", Lab.Cancellation);
        }

        await Lab.SendAsync("POST", $"/{index}/_flush");
        if (Lab.IsReal) await Lab.SendAsync("POST", $"/{index}/_forcemerge?max_num_segments=1");

        // Allocate the replicas after the flush and the last merge, so that they keep the same files as their primaries. Otherwise, a real
        // node that restarts right away would copy all files again, at the low rate.
        await Lab.SendAsync("PUT", $"/{index}/_settings", $$"""{"{{NodeFilterSetting}}":"{{move.From}},{{move.Replica}}"}""");
        await Lab.SendAsync("GET", $"/_cluster/health/{index}?wait_for_status=green");
        await Lab.SendAsync("PUT", $"/{index}/_settings", $$"""{"{{NodeFilterSetting}}":null}""");
    }

    private async Task BeginAsync(Move move)
    {
        for (var shard = 0; shard < Shards; shard++)
        {
            var command = new JsonObject { ["index"] = move.Index, ["shard"] = shard, ["from_node"] = move.From, ["to_node"] = move.To };
            await Lab.SendAsync("POST", "/_cluster/reroute?metric=none", $$"""{"commands":[{"move":{{command}}}]}""");
        }
    }

    private Task<string> SetAsync(string setting, string? value) =>
        Lab.SendAsync("PUT", "/_cluster/settings", new JsonObject { ["persistent"] = new JsonObject { [setting] = value } }.ToJsonString());

    private sealed record Move(string From, string To, string Replica)
    {
        public string Index => $"from-{From}";
    }
}
