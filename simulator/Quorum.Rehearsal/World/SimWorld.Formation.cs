using Quorum.Models.Ecs;
using Quorum.Models.Elasticsearch;
using Quorum.Rehearsal.Scenarios;
using Quorum.Rollout;
using ModelHealth = Quorum.Models.Elasticsearch.HealthStatus;
using RollVersion = Quorum.Rollout.ElasticsearchVersion;

namespace Quorum.Rehearsal.World;

internal sealed partial class SimWorld
{
    /// <summary>What indices need of a node, where a fault may take it away: a file, and another box than the one they exclude.</summary>
    internal const string WordList = "words.txt", BarredBox = "index.routing.allocation.exclude.box";

    private void Form()
    {
        Await(() =>
            Search.Cluster is { Master: not null } state
            && state.Nodes.Count == Scenario.Slots.Length - (Scenario.Reshaping?.New.Length ?? 0)
            && state.VotingConfiguration.Count >= Math.Min(_founders.Length, 3));
        var state = Search.Cluster!;
        Store.Bootstrapped = state.Uuid;
        var random = Random.Fork("operations");
        foreach (var index in Scenario.Indices.Concat(Scenario.Reshaping?.IndicesToShrink() ?? []))
        {
            var settings = new Dictionary<string, string> { ["routing.allocation.include._tier_preference"] = index.Tier };
            if (index.WaitForActive > 1)
                settings["write.wait_for_active_shards"] = $"{index.WaitForActive}";
            if (Scenario.Faults.Any(fault => fault.Kind == FaultKind.CannotTakeShards))
                (settings["analysis.filter.stop.stopwords_path"], settings[BarredBox]) = (WordList, "0");
            Search.CreateIndex(
                state.Master!,
                index.Name,
                index.Shards,
                index.Replicas,
                settings,
                (long)(index.BytesPerShard * (Scenario.AtRest ? 1 : random.NextDouble() * 2)));
        }
        Await(() => Search.Health() is { Status: ModelHealth.Green, Initializing: 0, Relocating: 0 } && AllHealthy());
        if (Scenario.AtRest) Rest();
    }

    /// <summary>Green is not the end: shards are moved about for a while to even out the nodes.</summary>
    private void Rest()
    {
        var since = Queue.Now;
        Await(() =>
        {
            if (Search.Health() is not { Status: ModelHealth.Green, Initializing: 0, Relocating: 0 }) since = Queue.Now;
            return Queue.Now - since >= AtRestFor || Queue.NextDue is null;
        });
    }

    private static ElasticsearchOptions SearchOptions(Scenario scenario)
    {
        var options = new ElasticsearchOptions
        {
            RecoveryBytesPerSecond = scenario.RecoveryBytesPerSecond,
            DelayStartsAnewOnMasterChange = scenario.Facts.DelayStartsAnew,
            PromoteNewestVersionFirst = scenario.Facts.NewestIsPromoted,
            FreshMasterRecoversAll = scenario.Facts.FreshMasterRecoversAll,
        };
        if (!scenario.Facts.JoinRetriesCopies) options = options with { JoinRetriesFrom = new(int.MaxValue, 0, 0) };
        var (startup, recovery) = (TimeSpan.FromSeconds(scenario.StartupSeconds), TimeSpan.FromSeconds(scenario.RecoverySeconds));
        if (startup > TimeSpan.Zero) options = options with { StartupMin = 0.5 * startup, StartupMax = 1.5 * startup };
        return recovery > TimeSpan.Zero ? options with { RecoveryBaseMin = 0.5 * recovery, RecoveryBaseMax = 1.5 * recovery } : options;
    }

    internal EcsServiceSpec ServiceSpec(int slot, string definition) => new()
    {
        Name = Scenario.Slots[slot].Name,
        TaskDefinition = definition,
        DesiredCount = 1,
        Configuration = StopFirst,
        Constraints = [new EcsPlacementConstraint("memberOf", $"attribute:{EcsInstance.SlotAttribute} == {Scenario.Slots[slot].Name}")],
    };

    internal static readonly EcsDeploymentConfiguration StopFirst = new(0, 100, CircuitBreaker: true, Rollback: false);

    private bool AllHealthy() =>
        Enumerable.Range(0, Scenario.Slots.Length)
            .All(slot => Service(slot) is null or { Primary.RolloutState: EcsRolloutState.Completed });

    private void Await(Func<bool> condition)
    {
        var replicaBytes = Scenario.Indices.Sum(index => (double)index.BytesPerShard * index.Shards * index.Replicas);
        var limit = FormationLimit + TimeSpan.FromSeconds(replicaBytes / Scenario.RecoveryBytesPerSecond);
        while (!condition())
        {
            if (Queue.Now > limit || !Queue.Step())
                throw new InvalidOperationException($"seed {Scenario.Seed}: the undisturbed cluster did not get green: {Search.Health()}");
        }
    }

    private SimImage[] MakeImages(Scenario scenario)
    {
        var old = Models.Elasticsearch.ElasticsearchVersion.Parse(OldVersion);
        var target = scenario.IsVersionChange ? Models.Elasticsearch.ElasticsearchVersion.Parse(NewVersion) : old;
        var error = scenario.IsBroken ? "unknown setting [node.rolls]" : null;
        SimImage[] images =
        [
            new SimImage(0, old, ""),
            new SimImage(OldRevision, old, "sha256:old"),
            new SimImage(NewRevision, target, "sha256:new", error, scenario.Change == ChangeKind.BrokenVersion)
            {
                MovesData = scenario.Change == ChangeKind.MovedData,
            },
            new SimImage(FixedRevision, target, "sha256:fixed"),
            new SimImage(ForeignRevision, target, "sha256:foreign"),
        ];
        foreach (var image in images) _versions[image.Revision] = RollVersion.Parse(image.Version.ToString());
        return images;
    }

    private static readonly (SlotRoles Role, NodeRoles Node)[] Roles =
    [
        (SlotRoles.Master, NodeRoles.Master), (SlotRoles.Data, NodeRoles.Data), (SlotRoles.Content, NodeRoles.DataContent),
        (SlotRoles.Hot, NodeRoles.DataHot), (SlotRoles.Warm, NodeRoles.DataWarm), (SlotRoles.Cold, NodeRoles.DataCold),
        (SlotRoles.Frozen, NodeRoles.DataFrozen), (SlotRoles.Other, NodeRoles.Ingest),
    ];

    private static NodeRoles Map(SlotRoles roles)
    {
        if (roles == SlotRoles.All) return NodeRoles.All;
        var mapped = NodeRoles.None;
        foreach (var (role, node) in Roles) if ((roles & role) != 0) mapped |= node;
        return mapped;
    }
}
