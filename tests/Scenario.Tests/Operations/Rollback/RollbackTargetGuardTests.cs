using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Deployments.Points;
using Quorum.Base.Cluster.Slots;
using Quorum.Features.History;
using Quorum.Foundation;
using Quorum.Operations.Rollback;
using Quorum.Rollout.Observing;

namespace Quorum.Scenarios.Operations.Rollback;

public sealed class RollbackTargetGuardTests : GuardScenario
{
    private const string Slot = "es-a1";

    [Fact]
    public async Task PreviousRevision_IsRestoredOnlyIfTheNodeCanRunIt()
    {
        var cluster = await Context.FindClusterAsync(Lab.Cancellation);
        var revisions = await new RevisionStore(cluster).ReadCurrentAsync(Lab.Cancellation);
        var current = revisions[Slot];
        var previous = current.WithLabel("team", "earlier");
        var withOtherRoles = previous.WithLabel("team", "master");
        withOtherRoles.Definition.ContainerDefinitions[0].Environment = [new() { Name = "node.roles", Value = "master" }];
        var older = WithVersion(previous, "8.17.1");

        Assert.Equal([Slot, "es-b1"], Plan(previous).Targets().Keys);
        Assert.Equal([Slot], Plan(older, allowsDowngrade: true).Targets().Keys);
        Assert.Throws<StageException>(Plan(older).Targets);
        Assert.Throws<StageException>(Plan(withOtherRoles).Targets);
        Assert.Throws<StageException>(Plan(previous, tlsGeneration: 2).Targets);
        Assert.False(IsTargetAmbiguous(Plan(previous)));
        Assert.True(IsTargetAmbiguous(Plan(previous), laterDeployments: 3));
        Assert.False(IsTargetAmbiguous(Plan(current), laterDeployments: 3));

        current = WithVersion(current, "unknown");
        Assert.Throws<StageException>(Plan(WithVersion(previous, "unknown")).Targets);

        bool IsTargetAmbiguous(RollbackPlan plan, params int[] laterDeployments)
        {
            var deployed = new Deployed { LastChange = new() { State = NodeChangeState.Finished, Later = laterDeployments } };
            return new RollbackRun(cluster, new(deployed, new()), null, plan).IsTargetAmbiguous;
        }

        // The slot es-b1 was added after the previous revision, and es-c1 has no service.
        RollbackPlan Plan(Revision before, int tlsGeneration = 1, bool allowsDowngrade = false) => new()
        {
            Infra = cluster.Infra,
            Change = new() { Revisions = new Dictionary<string, string>() },
            PreviousRevisions = new Dictionary<string, Revision> { [Slot] = before },
            CurrentRevisions = new Dictionary<string, Revision> { [Slot] = current, ["es-b1"] = revisions["es-b1"] },
            Services = revisions.Keys.ToDictionary(slot => slot, _ => SlotService.Absent),
            InstanceTypes = cluster.Infra.Slots.ToLookup(slot => slot.Name, slot => slot.InstanceType),
            StoredSecrets = new Dictionary<string, long>(),
            Tls = new(1, tlsGeneration),
            PreviousPlatforms = null,
            AllowsDowngrade = allowsDowngrade,
        };
    }

    [Fact]
    public async Task Advice_NeverRestoresASecretThatAnEarlierRollbackSuspected()
    {
        var cluster = await Context.FindClusterAsync(Lab.Cancellation);
        var current = await new RevisionStore(cluster).ReadCurrentAsync(Lab.Cancellation);
        var previous = current[Slot].WithSecrets(new Dictionary<string, long> { ["suspect"] = 1, ["trusted"] = 1 }, cluster.Infra);
        var deployed = new Deployed { SuspectSecrets = new Dictionary<string, long> { ["suspect"] = 1 } };
        var plan = new RollbackPlan
        {
            Infra = cluster.Infra,
            Change = new(),
            PreviousRevisions = new Dictionary<string, Revision> { [Slot] = previous },
            CurrentRevisions = current,
            Services = current.Keys.ToDictionary(slot => slot, _ => SlotService.Absent),
            InstanceTypes = cluster.Infra.Slots.ToLookup(slot => slot.Name, slot => slot.InstanceType),
            StoredSecrets = new Dictionary<string, long> { ["suspect"] = 2, ["trusted"] = 2 },
            Tls = null,
            PreviousPlatforms = null,
            AllowsDowngrade = false,
        };

        var advice = string.Join('\n', new RollbackRun(cluster, new(deployed, new()), null, plan).RestoreSecretsAdvice);

        Assert.Contains("--keystore-setting trusted", advice);
        Assert.DoesNotContain("suspect", advice);
    }

    [Fact]
    public async Task UnfinishedWork_ThatIsNoDeployment_DoesNotMakeTheTargetAmbiguous()
    {
        await Context.UnfinishedWorkStore.WriteAsync([new("RestoreData", "ada", Lab.Clock.Now), new("Deploy", "bob", Lab.Clock.Now)]);

        Assert.Equal("Deploy", (await Context.UnfinishedWorkStore.FindDeploymentAsync(Lab.Cancellation))?.Command);
    }

    [Fact]
    [FromNothing]
    public void Value_OfAnEarlierFailedAttempt_IsNoCorrection()
    {
        var rejection = new Rejection(new("second try"), new("good")) { EarlierAttempts = [new("first try")] };
        var facts = new RollbackFacts(new() { Nodes = new("good"), Rejections = [rejection] }, "first try", ManifestWith("first try"))
        {
            ManifestOf = part => part?.Content is { } value ? ManifestWith(value) : null,
        };

        Assert.True(RollbackVerdict.Of(facts).BlocksNodeUpdates);

        static Manifest ManifestWith(string value) => new([(new Item(ItemKind.NodeSetting, "any"), value)]);
    }

    [Fact]
    public async Task Rollback_InEffect_KnowsWhatIsUnfinishedAndRefusesNewChanges()
    {
        var cluster = await Context.FindClusterAsync(Lab.Cancellation);
        Lab.SetInfraOption("allow", Rejection.ConsentName);
        var next = new NextDeployment(new(new(), new()), new(Lab.Settings), Manifest.Empty, "bad", new(true, ["old"], ["new"]));

        Assert.True(IsUnfinished(NodeChangeState.RollingBack));
        Assert.True(IsUnfinished(NodeChangeState.Partial));
        Assert.False(IsUnfinished(NodeChangeState.Finished));
        Assert.False((next with { Rollback = null }).IsHeldBack);
        Assert.False((next with { Wanted = new(SettingsAllowing(Rejection.ConsentName)) }).IsHeldBack);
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

    private static Revision WithVersion(Revision revision, string version) => revision.WithLabel(TaskDefinitionSpec.VersionLabel, version);
}
