using System.Text.Json;
using System.Text.Json.Nodes;
using Amazon.KeyManagementService;
using Amazon.KeyManagementService.Model;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack;
using Quorum.Base.Stack.Balancer;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Operations.Roll;
using Quorum.Pipeline.Plan;
using Quorum.Pipeline.Plan.Guards;
using OperationType = Pulumi.Automation.OperationType;

namespace Quorum.Scenarios.Base.Stack;

public sealed class StackGuardTests : GuardScenario
{
    private static readonly StackPlan NoChange = new([], 0, false, []);

    [Fact]
    public async Task Key_MissingFromTheState_IsAdoptedIfItIsOursAndUsable()
    {
        await SaveAsync(Volume("a", "own"), Volume("b", "own"));
        var plan = NoChange with { Creates = [Resource(AwsTypes.Key, "key", new { description = "ours" })] };
        var keyPendingDeletion = new KeyMetadata { Description = "ours", KeyState = KeyState.PendingDeletion };

        Assert.Null(await FindAsync(null));
        Assert.Null(await FindAsync(new() { Description = "theirs" }));
        Assert.Equal("own", (await FindAsync(new() { Description = "ours", KeyId = "own" }))?.Id);
        await Assert.ThrowsAsync<StageException>(() => FindAsync(keyPendingDeletion, "a"));
        Assert.Null(await FindAsync(keyPendingDeletion, "a", "b"));

        async Task<GraphResource?> FindAsync(KeyMetadata? key, params string[] allowed)
        {
            using var kms = new KmsWithOneKey(key);
            using var stack = await OpenAsync(SettingsAllowing(allowed), StackClients.Of(Context.Aws) with { Kms = () => kms });
            return await new LostKey(stack, Lab.Cancellation).FindAsync(plan);
        }
    }

    [Fact]
    public async Task Lock_OfAnyRecordedRunThatDied_IsRemoved()
    {
        var now = Lab.Clock.Now;
        var deadRun = new EngineRun(new("ada", "runner", 1, now), "elsewhere", HeldClusterLock: true, now.AddMinutes(1));
        await new StackRecord(null, [deadRun with { Runner = new("bob", "desk", 1, now) }, deadRun])
            .WriteAsync(Context.Aws.Ssm, Lab.Settings);
        var locked = new StackLockedException("any", $"locked by 1 lock(s): created by ada@runner (pid 1) at {now:O}", "unlock");
        using var stack = await OpenAsync(Context.Settings, StackClients.Of(Context.Aws) with { HoldsClusterLock = true });
        var attempts = 0;

        await stack.RunWriteCommandAsync(() => ++attempts == 1 ? throw locked : Task.CompletedTask, Lab.Cancellation);

        Assert.Equal(2, attempts);
    }

    [Fact]
    public async Task Refresh_ProvesOnlyTheImportsThatAreNotedAsStale()
    {
        using var stack = await OpenAsync(Context.Settings);
        var resources = stack.State.Graph.Resources;
        await SaveAsync([.. resources.Select(each => each with { IsAdopted = each.Name == "es-a1-data" })]);
        await stack.SaveRepairNoteAsync([], [stack.State.Graph.Named("es-b1-data")!.Urn], Lab.Cancellation);

        await new SavedRefresh(stack, Lab.Cancellation).RefreshAllAsync();

        Assert.Empty(stack.Log.AdoptedUrns);
    }

    [Fact]
    public async Task Teardown_WithoutARefresh_LeavesTheStateAlone()
    {
        await SaveAsync(Volume("gone", "any"));
        using var stack = await OpenAsync(Context.Settings with { Provision = new() { Refresh = false } });
        var before = stack.State;

        var teardown = new Teardown(stack, [], Lab.SilentProgress);
        var plan = DestroyPlan.Of(before.Graph, ["gone"]);
        await Assert.ThrowsAsync<OperationCanceledException>(
            () => teardown.RunAsync(plan, () => throw new OperationCanceledException(), () => Task.CompletedTask, Lab.Cancellation));

        Assert.Same(before, stack.State);
    }

    [Fact]
    public async Task PullRequest_IsJudgedByWhatItChanges()
    {
        using var stack = await OpenAsync(Context.Settings);
        var graph = JsonSerializer.SerializeToElement(stack.State.Graph, JsonFormats.Strict);
        var before = new KeptPlan("tag", graph) { Version = Context.Settings.ElasticsearchVersion };
        var otherSlots = Context.Settings with { Infra = Context.Settings.Infra with { ZoneLetters = ["a", "b", "d"] } };
        var volumes = stack.State.Graph.OfType(AwsTypes.Volume).ToList();
        var deletePlan = NoChange with { Steps = [.. volumes.Select(each => new PlannedStep(each.Urn, each.Type, OperationType.Delete))] };
        var balancerProblem = Problem.Of(new BalancerReplacementException("replaced", "allow it"))!;

        Assert.Null(ChangeTo(Context.Settings).CheckPins());
        Assert.True(IsPinProblemOnlyAWarning(before with { Tag = "other" }));
        Assert.True(IsPinProblemOnlyAWarning(before with { Unpinned = "other" }));
        Assert.False(IsPinProblemOnlyAWarning(before with { Tag = "other", Unpinned = "other" }));
        Assert.Null(ChangeTo(otherSlots).CheckRollIsPossible());
        Assert.Null(ChangeTo(Context.Settings with { ElasticsearchVersion = "8.17.3" }).CheckRollIsPossible());
        Assert.NotNull(ChangeTo(otherSlots with { ElasticsearchVersion = "8.17.3" }).CheckRollIsPossible());
        Assert.Contains("would no longer vote", ChangeTo(Context.Settings, deletePlan).CheckUpdateIsSafe()?.What);
        Assert.Same(balancerProblem, ChangeTo(Context.Settings).WithProfileOverrideHint(balancerProblem));

        PlannedChange ChangeTo(QuorumSettings settings, StackPlan? plan = null) =>
            new(settings, new(settings, before), before, plan ?? NoChange, settings);

        bool IsPinProblemOnlyAWarning(KeptPlan now)
        {
            var settings = Context.Settings;
            var change =
                new PlannedChange(settings, new(settings, before), now, NoChange, settings) { MissingPinError = new("none", "pin") };
            return change.CheckPins()!.IsWarning;
        }
    }

    [Fact]
    [FromNothing]
    public async Task NewCluster_HasNoSlotsToKeep() =>
        Assert.Same(Context.Settings, await new LeavingSlots(Context).CheckedSettingsAsync(deployed: null, Lab.Cancellation));

    [Fact]
    public async Task KeyOption_MustStayWhileAnyVolumeUsesTheKey()
    {
        using var stack = await OpenAsync(Context.Settings);
        var outputs = StackSlots.SavedOutputs(stack.State.Graph)! with { KmsKeyArn = "given" };
        var graph = stack.State.Graph with { Outputs = JsonSerializer.SerializeToElement(outputs, JsonSerializerOptions.Web) };

        RequireKeyKept(Volume("a", "default"));
        Assert.Throws<StageException>(() => RequireKeyKept(Volume("a", "default"), Volume("b", "given")));

        void RequireKeyKept(params GraphResource[] volumes) =>
            FixedOptions.RequireKmsKeyKept(graph with { Resources = volumes }, Context.Settings.Infra with { KmsKey = "aws" });
    }

    [Fact]
    public async Task UnreadImports_AreForgottenOnlyWithConsentToEach()
    {
        string[] names = ["a", "b"];
        await SaveAsync([.. names.Select(name => Resource("aws:iam/role:Role", name, new { name }) with { IsAdopted = true })]);
        using var oneAllowed = await OpenAsync(SettingsAllowing("forget-a"));
        using var bothAllowed = await OpenAsync(SettingsAllowing("forget-a", "forget-b"));

        Assert.DoesNotContain("would forget", new GuessedImports(oneAllowed).AddTo(NoChange).Warnings[0]);
        Assert.Contains("would forget", new GuessedImports(bothAllowed).AddTo(NoChange).Warnings[0]);
    }

    [Fact]
    public async Task State_WithAnyTraceOfAnInterruptedUpdate_IsRepaired()
    {
        using var deployed = await OpenAsync(Context.Settings);
        var graph = deployed.State.Graph;
        var role = graph.Named("role-instance")!;
        var note = JsonObject.Create(graph.Outputs)!;
        RepairNote.Write(note, RepairNote.ReadOrEmpty(graph));

        Assert.Empty((await RepairAsync(graph, new PendingOperation("updating", role))).Pending);
        Assert.Null(RepairNote.ReadFrom((await RepairAsync(graph with { Outputs = JsonSerializer.SerializeToElement(note) })).Graph));
        Assert.Empty((await RepairAsync(GraphWith(role, role with { IsSuperseded = true }))).WronglySuperseded);
        Assert.Empty(Adoption.CandidatesIn(await RepairAsync(GraphWith(role with { IsPendingReplacement = true }))));
        Assert.Empty((await RepairAsync(GraphWith(role with { IsAdopted = true }))).UnreadImports);

        ResourceGraph GraphWith(params GraphResource[] roles) =>
            graph with { Resources = [.. graph.Resources.Where(each => each.Urn != role.Urn), .. roles] };
    }

    [Fact]
    [FromNothing]
    public void Balancer_AllowedInAFile_IsNotReplaced()
    {
        Lab.SetInfraOption("allow", "balancer");
        PlannedStep[] steps = [new("urn::balancer", AwsTypes.Balancer, OperationType.Replace)];

        Assert.Throws<BalancerReplacementException>(
            () => BalancerGuard.RequireNoReplacement(steps, StackState.Missing.Graph, Lab.Settings.Consent));
    }

    [Fact]
    [FromNothing]
    public void PulumiVariables_ThatChangeAnUpdate_AreWithheld()
    {
        string[] names = ["PULUMI_OPTION_COLOR", "PULUMI_OPTION_TARGET", "PULUMI_SKIP_CHECKPOINTS"];
        var before = names.ToDictionary(name => name, name => Environment.GetEnvironmentVariable(name));
        try
        {
            foreach (var name in names) Environment.SetEnvironmentVariable(name, "true");

            Assert.Equal(names.Skip(1), PulumiVariables.FindHarmful().Intersect(names));
        }
        finally
        {
            foreach (var (name, value) in before) Environment.SetEnvironmentVariable(name, value);
        }
    }

    private static GraphResource Volume(string name, string kmsKeyId) => Resource(AwsTypes.Volume, name, new { kmsKeyId });

    private static GraphResource Resource(string type, string name, object inputs) =>
        new(type, name, $"urn::{name}", null, true, JsonSerializer.SerializeToElement(inputs), name, [], false);

    private async Task SaveAsync(params GraphResource[] resources)
    {
        var backend = new EmbeddedBackend(Context.Settings, Lab.Clock);
        await backend.SaveAsync(new((await backend.ReadAsync()).Graph with { Resources = resources }, []));
    }

    private async Task<StackState> RepairAsync(ResourceGraph graph, params PendingOperation[] pending)
    {
        await new EmbeddedBackend(Context.Settings, Lab.Clock).SaveAsync(new(graph, pending));
        using var stack = await OpenAsync(Context.Settings);
        await stack.RepairAsync(Lab.Cancellation);
        return stack.State;
    }

    private Task<ClusterStack> OpenAsync(QuorumSettings settings, StackClients? clients = null)
    {
        var access = new StackAccess(Lab.Clock, () => clients ?? StackClients.Of(Context.Aws));
        return ClusterStack.OpenAsync(access, settings, canWrite: true, Lab.SilentProgress, Lab.Cancellation);
    }

    private sealed class KmsWithOneKey(KeyMetadata? key)
        : AmazonKeyManagementServiceClient("test", "test", new AmazonKeyManagementServiceConfig { ServiceURL = "http://127.0.0.1:1" })
    {
        public override Task<DescribeKeyResponse> DescribeKeyAsync(string keyId, CancellationToken cancellationToken = default) =>
            Task.FromResult(new DescribeKeyResponse { KeyMetadata = key });
    }
}
