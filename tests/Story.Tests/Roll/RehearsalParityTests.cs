using System.Collections;
using System.Reflection;
using Quorum.Cluster.Slots;
using Quorum.Elasticsearch;
using Quorum.LocalCloud.Elasticsearch;
using Quorum.Models.Elasticsearch;
using Quorum.Rehearsal.World;
using Quorum.Roll;
using Quorum.Rollout;
using Quorum.Rollout.Observing;

namespace Quorum.Stories.Roll;

/// <summary>The rehearsal reads the model directly. It must get the observation that the real adapter gets over HTTP.</summary>
[Trait(Tier.Name, Tier.Ci)]
public sealed class RehearsalParityTests : Story
{
    private const BindingFlags AllProperties = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    [Theory]
    [InlineData("Restart")]
    [InlineData("Deploy --elasticsearch-version 8.19.26")]
    [InlineData("RefreshInstances --slot-to-refresh es-a1")]
    public async Task Observation_DuringACommandOnABusyCluster_IsTheSameFieldByField(string command)
    {
        var (model, client) = (Lab.World.Get<SimulatedNodes>().Model, await Lab.ClientAsync());
        var nodes = await client.NodesAsync(Lab.Cancellation);
        var goal = new Goal("parity", nodes.Select(node => new RollSlot(node.Name, node.Zone!, SlotRoles.All, null, "", default)));
        var real = new ClusterReader(client, goal, [], new ShardTable(), default);
        var rehearsed = new SnapshotReader(model, [.. goal.NamesOf(goal.All)], Lab.World.Epoch);
        await using var weather = await Weather.BeginAsync(Lab, seed: 1);
        await Lab.SendAsync("PUT", "/aged", """{"settings":{"number_of_shards":3,"index.lifecycle.name":"aging"}}""");
        Lab.World.Do(() => new LifecycleAction(model, Lab.World.Queue, model.Cluster!.Index("aged")!).Shrink(nodes[0].Id));
        HashSet<string> compared = [], differences = [];

        var running = Lab.MustAsync($"{command} --write-proof false");
        while (!running.IsCompleted)
        {
            var (before, read, after) = (Rehearse(), await ReadAsync(real), Rehearse());
            if (before is not null && read is not null && after is not null && before.SetEquals(after))
            {
                compared.UnionWith(read);
                differences.UnionWith(read.Except(before).Select(field => $"real {field}"));
                differences.UnionWith(before.Except(read).Select(field => $"rehearsed {field}"));
            }

            await Lab.Clock.Delay(TimeSpan.FromMilliseconds(400), Lab.Cancellation);
        }

        await running;
        Assert.True(differences.Count == 0, string.Join('\n', differences.DistinctBy(field => field.Split('=')[0])));
        Assert.Superset(new HashSet<string> { ".Health=Yellow", ".Shrinking=aged", ".ShutdownRecords.IsOurs=True" }, compared);

        HashSet<string>? Rehearse() => Lab.World.Do(() =>
            model.Cluster is { Master: not null } state ? Fields(rehearsed.Read(state, state.Nodes, default), "").ToHashSet() : null);
    }

    private async Task<HashSet<string>?> ReadAsync(ClusterReader reader)
    {
        try
        {
            return await reader.ReadAsync(Lab.Cancellation) is { Unread: null } seen ? [.. Fields(seen, "")] : null;
        }
        catch (ElasticsearchException away) when (away.IsTemporary)
        {
            return null;
        }
    }

    /// <summary>It walks every property, so a new one is compared without an edit here.</summary>
    private static IEnumerable<string> Fields(object? value, string path, string owner = "") => value switch
    {
        double share => [$"{path}={share:0.000}{owner}"],
        DateTimeOffset time => [$"{path}={time.ToUnixTimeSeconds()}{owner}"],
        IEnumerable items and not string => items.Cast<object?>().SelectMany(item => Fields(item, path, owner + NameOf(item))),
        ClusterSnapshot or NodeView or ShardView or CopyView or CopyFailure or Rollout.ShutdownRecord => value.GetType()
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
