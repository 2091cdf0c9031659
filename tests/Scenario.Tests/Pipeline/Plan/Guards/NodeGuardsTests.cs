using Quorum.Base.Cluster;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Features.Declarations.Deploying;
using Quorum.Features.Status;
using Quorum.Foundation;
using Quorum.Pipeline.Plan;
using Quorum.Pipeline.Plan.Guards;

namespace Quorum.Scenarios.Pipeline.Plan.Guards;

public sealed class NodeGuardsTests : GuardScenario
{
    [Fact]
    public async Task Bastion_ThatIsMissing_StopsOnlyADeploymentThatNeedsIt()
    {
        var infra = (await Context.FindClusterAsync(Lab.Cancellation)).Infra;
        var withoutInstances = Context.Settings with { ClusterName = "another" };
        var direct = new ProvisionedCluster(ContextOf(withoutInstances with { Access = "direct" }), infra);
        var throughSsm = new ProvisionedCluster(ContextOf(withoutInstances with { Access = "ssm" }), infra);
        var skipping = Context.Settings with { SkipRules = ["bastion"] };

        Assert.NotNull(await NodeGuards.ReadPreconditionsAsync(RunOn(direct)));
        Assert.NotNull(await NodeGuards.ReadPreconditionsAsync(RunOn(throughSsm) with { IsPreview = true }));
        Assert.NotNull(await NodeGuards.ReadPreconditionsAsync(RunOn(throughSsm, skipping)));
        var refusal = await Assert.ThrowsAsync<StageException>(() => NodeGuards.ReadPreconditionsAsync(RunOn(throughSsm)));
        Assert.Contains("The bastion did not connect", refusal.Message);
    }

    [Fact]
    public async Task ExecutionRole_MustBeAssumedToCheckTheImage()
    {
        var cluster = await Context.FindClusterAsync(Lab.Cancellation);
        var withoutRole = new ProvisionedCluster(Context, cluster.Infra with { ExecutionRoleArn = $"{cluster.Infra.ExecutionRoleArn}-2" });
        var deployment = RunOn(withoutRole);
        var skippingPreview = RunOn(withoutRole, Context.Settings with { SkipRules = ["execution-role"] }) with { IsPreview = true };

        Assert.Contains("image", (await NodeGuards.ReadPreconditionsAsync(RunOn(cluster)))!.Checks.Names(Verdict.Pass));
        Assert.NotNull(NodeGuards.Evaluate((await NodeGuards.ReadPreconditionsAsync(deployment))!));
        await Assert.ThrowsAsync<NotCheckedException>(() => NodeGuards.ReadPreconditionsAsync(deployment with { IsPreview = true }));
        Assert.Null(NodeGuards.Evaluate((await NodeGuards.ReadPreconditionsAsync(skippingPreview))!));
    }

    [Fact]
    public async Task Kibana_WithABadKeystore_IsRefusedUnlessTheClusterIsDown()
    {
        var infra = (await Context.FindClusterAsync(Lab.Cancellation)).Infra;
        var cluster = new ProvisionedCluster(Context, infra with { Kibana = new("role", "group", []) });
        var preview = RunOn(cluster, Context.Settings with { Kibana = true }) with { IsPreview = true };
        await Secrets.WriteAsync($"{Names.Path}/kibana/keystore/a/b", "any", overwrite: true, Lab.Cancellation);

        var refusal = await Assert.ThrowsAsync<StageException>(() => NodeGuards.RequireKibanaAsync(RunOn(cluster)));
        Assert.Contains("must use dots, not slashes", refusal.Message);
        await Assert.ThrowsAsync<StageException>(() => NodeGuards.RequireKibanaAsync(preview));

        await Lab.StopAsync("es-a1", "es-b1", "es-c1");
        await NodeGuards.RequireKibanaAsync(RunOn(cluster));
    }

    [Fact]
    public async Task Content_ThatClashesWithADefinitionOrAnUpgrade_IsRefused()
    {
        var preview = new GuardedRun(NewRun()) { IsPreview = true };
        preview.Results.Plan.Declarations = Task.FromException<DeclaredPlan>(new StageException("a definition is invalid", "correct it"));
        await Assert.ThrowsAsync<StageException>(() => NodeGuards.RequireDefinitionsAsync(preview));

        await GuardCase.All.Single(each => each.Guard == "definitions").SetUp(Lab);
        var clash = await Assert.ThrowsAnyAsync<StageException>(() => NodeGuards.RequireDefinitionsAsync(new(NewRun())));
        Assert.Contains("choose another priority", clash.Message);

        await GuardCase.All.Single(each => each.Guard == "upgrade-data").SetUp(Lab);
        var data = await VersionGuards.ReadUpgradeDataAsync(new(NewRun() with { Context = ContextOf(Lab.Settings) }));
        Assert.NotNull(data);
        Assert.Contains("data is not compatible", VersionGuards.Evaluate(data)?.What);
    }

    [Fact]
    public async Task Roll_WithoutTheSecurityIndexOrTheQuorum_IsRefused()
    {
        await Lab.RemoveSecurityReplicaAsync();
        await Lab.LoseVolumesAsync(await Lab.PrimarySlotAsync(Lab.SecurityIndex));
        await Lab.UntilAsync(status => status.Problem?.Name == Diagnosis.SecurityLostName);

        var whyRed = await NodeGuards.ReadWhyRedAsync(new(NewRun()));
        Assert.NotNull(whyRed);
        Assert.NotNull(NodeGuards.CheckSecurityIndex(whyRed));

        await GuardCase.All.Single(each => each.Guard == "own-data").SetUp(Lab);

        var whyNoMaster = await NodeGuards.ReadWhyNoMasterAsync(new(NewRun()));
        Assert.NotNull(whyNoMaster);
        Assert.NotNull(NodeGuards.CheckNodesCanRejoin(whyNoMaster));
    }

    [Fact]
    public async Task Roll_ThatWouldWait_GivesOnlyAWarning()
    {
        await Lab.SendAsync("PUT", "/notes", """{"settings":{"number_of_replicas":5}}""");
        Lab.ConfigureRecovery("61mb");

        var roll = await NodeGuards.ReadRollAsync(new(NewRun()) { IsPreview = true });

        var problem = NodeGuards.Evaluate(roll!);
        Assert.Contains("the roll would wait", problem?.What);
        Assert.True(problem?.IsWarning);
    }

    private GuardedRun RunOn(ProvisionedCluster cluster, QuorumSettings? settings = null)
    {
        var run = new GuardedRun(NewRun() with { Context = settings is null ? Context : ContextOf(settings) });
        run.Results.Cluster.Existing = cluster;
        return run;
    }
}
