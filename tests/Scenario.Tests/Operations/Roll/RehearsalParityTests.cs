using System.Collections;
using System.Reflection;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster.Slots;
using Quorum.LocalCloud.Elasticsearch;
using Quorum.Models.Elasticsearch;
using Quorum.Rehearsal.World;
using Quorum.Rollout;
using Quorum.Rollout.Observing;
using Quorum.Scenarios.Features.Snapshots;
using RollShape = Quorum.Rollout.Reshaping.Shape;

namespace Quorum.Scenarios.Operations.Roll;

/// <summary>A rehearsal reads the simulated cluster directly, and must see the same state that a real roll reads over HTTP.</summary>
[Trait(Tier.Name, Tier.Ci)]
public sealed class RehearsalParityTests : LabScenario
{
    private const BindingFlags AllProperties = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;
    private const int ShardBytes = 32 << 20;

    private ClusterModel Model => Lab.World.Get<SimulatedNodes>().Model;

    [Theory]
    [InlineData("Restart")]
    [InlineData("Deploy --elasticsearch-version 8.19.26")]
    [InlineData("RefreshInstances --slot-to-refresh es-a1")]
    public async Task Observation_DuringACommandOnABusyCluster_IsTheSameFieldByField(string command)
    {
        await using var load = await BackgroundLoad.BeginAsync(Lab, seed: 1);
        await Lab.SendAsync("PUT", "/aged", """{"settings":{"number_of_shards":3,"index.lifecycle.name":"aging"}}""");
        Lab.World.Do(() => new LifecycleAction(Model, Lab.World.Queue, Model.Cluster!.Index("aged")!).Shrink(Model.Node("es-a1")!.Id));

        await CompareAsync(command, expected: [".Health=Yellow", ".Shrinking=aged", ".ShutdownRecords.IsOurs=True"]);
    }

    [Fact]
    public async Task Observation_WhileSlotsLeave_IsTheSameFieldByField()
    {
        await Lab.MustAsync("Deploy --slots-per-zone 2 --write-proof false");
        await Lab.SendAsync("PUT", "/everywhere", """{"settings":{"index.auto_expand_replicas":"1-all"}}""");
        Lab.World.Do(() => Model.CreateIndex(Model.Cluster!.Master!, "wide", shards: 6, bytesPerShard: ShardBytes));

        await CompareAsync(
            "Deploy --slots-per-zone 1",
            expected: [$".Shards.Bytes={ShardBytes} of [wide][0]", ".Shards.LeastCopies=2 of [everywhere][0]"],
            leavingSlots: ["es-a2", "es-b2", "es-c2"]);
    }

    [Fact]
    [FromNothing]
    public async Task Observation_WhileTwoRepositoriesTakeSnapshots_IsTheSameFieldByField()
    {
        Lab.Set("InfraOptions", BackedUpCluster.Options);
        await Lab.MustAsync("Deploy");
        await Lab.SetSnapshotDurationAsync(seconds: 10);
        await Lab.SendAsync("PUT", $"/_snapshot/{BackedUpCluster.OwnRepository}/first");
        await Lab.Clock.Delay(TimeSpan.FromSeconds(5), Lab.Cancellation);
        await Lab.SendAsync("PUT", $"/_snapshot/{BackedUpCluster.BackupRepository}/second");

        await CompareAsync("Restart --skip-rules no-snapshot-running", expected: [".Backups=second", ".SnapshotsInFlight=2"]);
    }

    /// <param name="expected">Values that must be observed, to prove that the intended situation occurred.</param>
    private async Task CompareAsync(string command, HashSet<string> expected, params string[] leavingSlots)
    {
        var client = await Lab.ClientAsync();
        var slots = (await client.NodesAsync(Lab.Cancellation))
            .Select(node => new RollSlot(node.Name, node.Zone!, SlotRoles.All, null, "", default))
            .ToLookup(slot => leavingSlots.Contains(slot.Name));
        var shape = new RollShape(new Goal("parity", slots[false]), slots[true], new Dictionary<string, long>());
        var goal = shape.Goal;
        var httpReader = new ClusterReader(client, goal, [], new ShardTable(), default);
        var modelReader = new SnapshotReader(Model, [.. goal.NamesOf(goal.All)], Lab.World.Epoch) { ReadsSizes = leavingSlots is not [] };
        HashSet<string> compared = [], differences = [];

        var commandTask = Lab.MustAsync($"{command} --write-proof false");
        while (!commandTask.IsCompleted)
        {
            var (before, httpFields, after) = (ReadModelFields(), await ReadAsync(httpReader, client, shape), ReadModelFields());
            if (before is not null && httpFields is not null && after is not null && before.SetEquals(after))
            {
                compared.UnionWith(httpFields);
                differences.UnionWith(httpFields.Except(before).Select(field => $"real {field}"));
                differences.UnionWith(before.Except(httpFields).Select(field => $"rehearsed {field}"));
            }

            await Lab.Clock.Delay(TimeSpan.FromMilliseconds(150), Lab.Cancellation);
        }

        await commandTask;
        Assert.True(differences.Count == 0, string.Join('\n', differences.DistinctBy(field => field.Split('=')[0])));
        Assert.Empty(expected.Except(compared));

        HashSet<string>? ReadModelFields() => Lab.World.Do(() =>
            Model.Cluster is { Master: not null } state ? Fields(modelReader.Read(state, state.Nodes, default), "").ToHashSet() : null);
    }

    private async Task<HashSet<string>?> ReadAsync(ClusterReader reader, ElasticsearchClient client, RollShape shape)
    {
        try
        {
            var cluster = await reader.ReadAsync(Lab.Cancellation);
            var noServices = new EcsSnapshot(default, [.. shape.Goal.Slots.Select(_ => SlotService.Absent)]);
            var observed = await new ShardSizeReader(shape).AddAsync(cluster, noServices, client, Lab.Cancellation);
            return observed.Unread is null ? [.. Fields(observed, "")] : null;
        }
        catch (ElasticsearchException failure) when (failure.IsTemporary)
        {
            return null;
        }
    }

    /// <summary>Lists all property values by reflection, so that new properties are compared automatically.</summary>
    private static IEnumerable<string> Fields(object? value, string path, string owner = "") => value switch
    {
        double number => [$"{path}={number:0.000}{owner}"],
        DateTimeOffset time => [$"{path}={time.ToUnixTimeSeconds()}{owner}"],
        IEnumerable items and not string => items.Cast<object?>().SelectMany(item => Fields(item, path, owner + NameOf(item))),
        ClusterSnapshot or SettingLayers or NodeView or ShardView or CopyView or CopyFailure
            or Quorum.Rollout.Observing.ShutdownRecord => value.GetType()
            .GetProperties(AllProperties)
            .SelectMany(property => Fields(property.GetValue(value), $"{path}.{property.Name}", owner)),
        _ => [$"{path}={value}{owner}"],
    };

    private static string NameOf(object? item) => item switch
    {
        NodeView node => $" of {node.Name}",
        ShardView shard => $" of {shard}",
        CopyView copy => $" on {copy.Slot}",
        _ => "",
    };
}
