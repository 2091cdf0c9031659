using Quorum.Cluster.Deployments;
using Quorum.Cluster.Slots;
using Quorum.Foundation;
using Quorum.History;
using Quorum.Roll;
using Quorum.Roll.Back;
using Quorum.Roll.Points;
using Quorum.Rollout;

namespace Quorum.Scenarios.Guards;

public sealed class RollbackTargetGuardTests : GuardScenario
{
    private const string Slot = "es-a1";

    [Fact]
    public async Task PreviousRevision_IsRestoredOnlyIfTheNodeCanRunIt()
    {
        var cluster = await Context.ReadClusterAsync(Lab.Cancellation);
        var all = await new RevisionStore(cluster).ReadCurrentAsync(Lab.Cancellation);
        var present = all[Slot];
        var previous = present.WithLabel("team", "earlier");
        var withOtherRoles = previous.WithLabel("team", "master");
        withOtherRoles.Definition.ContainerDefinitions[0].Environment = [new() { Name = "node.roles", Value = "master" }];
        var older = OfVersion(previous, "8.17.1");

        Assert.Equal([Slot, "es-b1"], Plan(previous).Targets().Keys);
        Assert.Equal([Slot], Plan(older, downgrades: true).Targets().Keys);
        Assert.Throws<StageException>(Plan(older).Targets);
        Assert.Throws<StageException>(Plan(withOtherRoles).Targets);
        Assert.Throws<StageException>(Plan(previous, certificates: 2).Targets);
        Assert.False(IsInDoubt(Plan(previous)));
        Assert.True(IsInDoubt(Plan(previous), later: 3));
        Assert.False(IsInDoubt(Plan(present), later: 3));

        present = OfVersion(present, "unknown");
        Assert.Throws<StageException>(Plan(OfVersion(previous, "unknown")).Targets);

        bool IsInDoubt(RollbackPlan plan, params int[] later)
        {
            var deployed = new Deployed { LastChange = new() { State = NodeChangeState.Finished, Later = later } };
            return new RollbackRun(cluster, new(deployed, new()), null, plan).IsTargetAmbiguous;
        }

        // The slot es-b1 was added after the previous revision, and es-c1 has no service.
        RollbackPlan Plan(Revision before, int certificates = 1, bool downgrades = false) => new()
        {
            Infra = cluster.Infra,
            Change = new() { Revisions = new Dictionary<string, string>() },
            PreviousRevisions = new Dictionary<string, Revision> { [Slot] = before },
            Present = new Dictionary<string, Revision> { [Slot] = present, ["es-b1"] = all["es-b1"] },
            Services = all.Keys.ToDictionary(slot => slot, _ => SlotService.Absent),
            InstanceTypes = cluster.Infra.Slots.ToLookup(slot => slot.Name, slot => slot.InstanceType),
            StoredSecrets = new Dictionary<string, long>(),
            Tls = new(1, certificates),
            PreviousPlatforms = null,
            AllowsDowngrade = downgrades,
        };
    }

    [Fact]
    [FromNothing]
    public void Value_OfAnEarlierFailedAttempt_IsNoCorrection()
    {
        var rejection = new Rejection(new("second try"), new("good")) { EarlierAttempts = [new("first try")] };
        var facts = new RollbackFacts(new() { Nodes = new("good"), Rejections = [rejection] }, "first try", With("first try"))
        {
            ManifestOf = part => part?.Content is { } value ? With(value) : null,
        };

        Assert.True(RollbackVerdict.Of(facts).BlocksNodeUpdates);

        static Manifest With(string value) => new([(new Item(ItemKind.NodeSetting, "any"), value)]);
    }

    [Fact]
    public async Task Rollback_InEffect_KnowsWhatIsUnfinishedAndRefusesNewChanges()
    {
        var cluster = await Context.ReadClusterAsync(Lab.Cancellation);
        Lab.PutOption("allow", RollbackVerdict.ConsentName);
        var next = new NextDeployment(new(new(), new()), new(Lab.Settings), Manifest.Empty, "bad", new(true, ["old"], ["new"]));

        Assert.True(IsUnfinished(NodeChangeState.RollingBack));
        Assert.True(IsUnfinished(NodeChangeState.Partial));
        Assert.False(IsUnfinished(NodeChangeState.Finished));
        Assert.False((next with { Rollback = null }).IsHeldBack);
        Assert.False((next with { Wanted = new(Allowing(RollbackVerdict.ConsentName)) }).IsHeldBack);
        await Assert.ThrowsAsync<HeldBackException>(() => new RollbackInEffect(next, cluster).RollAsync(NewRun(), "any"));
        Assert.Empty(await BlockedSlotChanges.ReadAsync(Context, [.. PlannedNode.Of(Context.Settings.Infra.Slots)], Lab.Cancellation));

        bool IsUnfinished(NodeChangeState state)
        {
            var deployed = new Deployed { Rejections = [new(new("bad"))], LastChange = new() { State = state, Attempts = [new("bad")] } };
            return new RollbackInEffect(next with { Record = new(deployed, new()) }, cluster).IsUnfinished;
        }
    }

    [Fact]
    [FromNothing]
    public void Content_OfAnyEarlierRollback_IsHeld()
    {
        Rejection[] all = [new(new("first")), new(new("second")), new(new("third"), Good: new("second"))];

        Assert.True(RollbackVerdict.Of(new(new() { Rejections = all }, "second", Manifest.Empty)).BlocksNodeUpdates);
    }

    private static Revision OfVersion(Revision revision, string version) => revision.WithLabel(TaskDefinitionSpec.VersionLabel, version);
}
