using Amazon.SimpleSystemsManagement.Model;
using Quorum.Base.Clients.Aws.Consistency;
using Quorum.Base.Clients.Changes;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Records;
using Quorum.Features.Declarations.Deploying;
using Quorum.Features.History;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Scenarios.Base.Cluster;

public sealed class RecordGuardTests : GuardScenario
{
    [Fact]
    [FromNothing]
    public async Task Read_OfSeveralChangedParameters_IsRepeatedUntilAllAreCurrent()
    {
        var known = new KnownParameters(Lab.Clock);
        var recorder = known.NewRecorder();
        recorder.InnerHandler = new AcceptingHandler();
        List<string> names = ["/a", "/b"];
        foreach (var name in names)
        {
            var put = new PutParameterRequest { Name = name, Value = "new" };
            var request = new Amazon.Runtime.Internal.RequestContext(false) { OriginalRequest = put };
            await recorder.InvokeAsync<PutParameterResponse>(new Amazon.Runtime.Internal.ExecutionContext(request, null));
        }

        foreach (var laggingName in names)
        {
            var reads = 0;
            await new ConsistentReads(known, Lab.Cancellation).GetAsync(new GetParametersRequest { Names = names }, (_, _) =>
            {
                var visible = ++reads < 3 ? names.FindAll(name => name != laggingName) : names;
                var found = visible.ConvertAll(name => new Parameter { Name = name, Value = "new", Version = 1, Type = "String" });
                return Task.FromResult(new GetParametersResponse { Parameters = found });
            });

            Assert.Equal(3, reads);
        }
    }

    [Fact]
    public async Task DisabledLogin_DoesNotReturnUnnoticedAfterOwnEdits()
    {
        const string users = "cluster/users.json";
        Lab.Copy.Write(users, """{"ada":{"read":["a"]}}""");
        var commit = Lab.Commit("Add a user");
        await ApplyLoginsAsync();
        Lab.Copy.Write(users, """{"bob":{"read":["a"]}}""");
        await ApplyLoginsAsync();
        Lab.SwitchTo(commit);
        var editedCommit = DeployedCommit.Of(Lab.Root, new("main", Lab.Root, _ => null), differsFromCommit: true)!;

        Assert.Equal(["user ada"], await ChangedUsersAsync(editedCommit));
        Assert.Equal(["user ada", "user bob"], await ChangedUsersAsync(editedCommit with { EditedCheckoutId = "elsewhere" }));

        Task ApplyLoginsAsync() => Lab.OnClusterAsync((context, cluster) => new DeclarationsDeployer(context, context.Desired.Declared)
            .ApplyLoginsAsync(cluster, _ => Task.CompletedTask, Lab.SilentProgress, Lab.Cancellation, _ => true));

        async Task<IEnumerable<string>> ChangedUsersAsync(DeployedCommit deployed)
        {
            var record = new DeploymentRecord(new() { Definitions = new(From: $"{deployed}") }, new());
            using var reader = new ForeignChangeReader(Context, record, isMainWorkflow: false, Advice.Deploy);
            var removals = RemovalPolicy.AllOf(await reader.FindInDefinitionsAsync(cluster: null, Lab.Cancellation));
            return removals.Select(removal => removal.Name).Where(name => name.StartsWith("user ", StringComparison.Ordinal)).Order();
        }
    }

    [Fact]
    public async Task Lock_ThatARivalOverwrote_StaysWithItsFirstHolder()
    {
        var ssmLock = new SsmLock(Context.Records);
        var expiry = Policy.Default.Lock.Expiry;
        await ssmLock.AcquireAsync(new("holder", "token"), Lab.Clock.Now, expiry, Lab.Cancellation);
        var text = await Context.Records.ReadAsync(RecordName.Lock, Lab.Cancellation);

        await Context.Records.WriteAsync(RecordName.Lock, text!.Replace("holder", "rival"), Lab.Cancellation);

        Assert.Equal("holder", await ssmLock.HolderAsync(Lab.Clock.Now, expiry, Lab.Cancellation));
    }

    [Fact]
    public async Task Lock_OfADeadRunWithAFastClock_IsTakenWhenItExpires()
    {
        var expiry = Policy.Default.Lock.Expiry;
        await new SsmLock(Context.Records).AcquireAsync(new("dead", "token"), Lab.Clock.Now.AddSeconds(5), expiry, Lab.Cancellation);
        var messages = new List<string>();
        Context.Say = messages.Add;

        await using var hold = await Context.Lock.HoldAsync(Lab.Cancellation);

        Assert.StartsWith("Waiting for the lock that dead holds", Assert.Single(messages));
    }

    [Fact]
    public async Task Definitions_OfAnUnknownCommit_AreProtectedExceptFromMainsJobs()
    {
        var cluster = await Context.FindClusterAsync(Lab.Cancellation);
        var step = new DeploymentStep(StepKind.Definitions, StepState.Applied) { Part = new(From: new('a', 40)) };
        await Context.Deployed.RecordAsync(step, Lab.Cancellation);

        Assert.False(await IsComparedAsync("GITHUB_REF", "refs/heads/main", isPreview: false));
        Assert.False(await IsComparedAsync("GITHUB_BASE_REF", "main", isPreview: true));
        Assert.True(await IsComparedAsync("GITHUB_BASE_REF", "main", isPreview: false));
        Assert.True(await IsComparedAsync("GITHUB_BASE_REF", "feature", isPreview: true));
        var guard = new RemovalGuard(Context, confirm: null);
        Assert.Empty(await guard.ApplyIntendedLoginsAsync(cluster, Lab.SilentProgress, Lab.Cancellation));

        await Lab.StopAsync("es-a1", "es-b1", "es-c1");

        var refusal = await Assert.ThrowsAsync<StageException>(
            () => guard.ApplyIntendedLoginsAsync(cluster, Lab.SilentProgress, Lab.Cancellation));
        Assert.StartsWith("No login was removed or added", refusal.Message);
        await Assert.ThrowsAsync<StageException>(() => guard.RequireForDefinitionsAsync(cluster, Lab.Cancellation));

        async Task<bool> IsComparedAsync(string variable, string value, bool isPreview)
        {
            var job = new Dictionary<string, string> { ["GITHUB_ACTIONS"] = "true", ["GITHUB_WORKSPACE"] = Lab.Root, [variable] = value };
            Invocation.Current = new(Lab.Profile, [], []) { GetVariable = job.GetValueOrDefault };
            return await new RemovalGuard(Context, null) { IsPreview = isPreview }.ReadChangesAsync(Lab.Cancellation) is not [];
        }
    }

    private sealed class AcceptingHandler : Amazon.Runtime.Internal.PipelineHandler
    {
        public override Task<T> InvokeAsync<T>(Amazon.Runtime.IExecutionContext executionContext) =>
            Task.FromResult((T)(object)new PutParameterResponse { Version = 1 });
    }
}
