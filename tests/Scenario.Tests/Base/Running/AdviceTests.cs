using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Security;
using Quorum.Foundation;
using Quorum.Rollout.Observing;
using Quorum.Scenarios.Operations.Roll;

namespace Quorum.Scenarios.Base.Running;

/// <summary>Each test causes a failure, runs the command that the error suggests, and checks that the problem is fixed.</summary>
[Trait(Tier.Name, Tier.Ci)]
public sealed class AdviceTests : LabScenario
{
    [Fact]
    [FromNothing]
    public async Task Newcomer_WhoOnlyFollowsWhatIsPrinted_GetsAClusterAndIsRidOfItAgain()
    {
        await Lab.MustAsync("LocalUp");
        await Lab.FollowAsync(await ExpectRefusalAsync("Nothing is provisioned", Lab.StatusAsync));
        var notDeployedError = await ExpectRefusalAsync("is not deployed", "RefreshInstances");
        Assert.Equal(notDeployedError.Commands(), (await ExpectRefusalAsync("No slot is running yet", "RotateSecrets")).Commands());
        await Lab.FollowAsync(notDeployedError);
        await Lab.MustAsync("RefreshInstances");

        var plan = await Lab.FollowAsync(await ExpectRefusalAsync("nothing to roll back", "Rollback"));
        Assert.Contains("nothing to build or push", plan.Output, StringComparison.Ordinal);

        await Lab.MustAsync("LocalDown");
        await Lab.FollowAsync(await ExpectRefusalAsync("is not running", Lab.StatusAsync));
        var runtimeRefusal = await ExpectRefusalAsync("LocalRuntime = containers", "LocalUp --local-runtime containers");
        await Lab.FollowAsync(runtimeRefusal);
        Assert.Equal(HealthStatus.Green, (await Lab.StatusAsync()).Health);

        await Lab.FollowAsync(await ExpectRefusalAsync("Nothing was deleted", "Destroy --confirm no"));
        Assert.Empty(await Lab.InstancesAsync("running"));
        await Lab.MustAsync(runtimeRefusal.Commands()[1]);
        Assert.False(Directory.Exists(Lab.Copy.LocalFolder));
    }

    [Theory]
    [InlineData("es-a1/key")]
    [InlineData("ca-certificate")]
    public async Task Parameter_Deleted_IsRecreatedByThePrintedCommand(string name)
    {
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        var all = await new SecretStore(aws.Ssm, new Redaction()).NamesAsync(Lab.Settings.ParameterPath, default);
        await aws.Ssm.DeleteParameterAsync(new() { Name = all.Single(each => each.EndsWith(name, StringComparison.Ordinal)) });

        // A missing CA already stops the reading of the status, but only Verify misses a node's key.
        var advice = name == "ca-certificate"
            ? (await ExpectRefusalAsync(name, Lab.StatusAsync)).Commands()[0]
            : (await ExpectRefusalAsync(name, "Verify")).Commands()[0];
        Assert.Equal(advice, (await ExpectRefusalAsync("is missing", "RotateSecrets")).Commands()[0]);

        await Lab.MustAsync(advice);

        await Lab.StatusAsync();
        await Lab.MustAsync("Verify");
    }

    [Fact]
    public async Task CaCertificate_Overwritten_IsWrittenAgainByThePrintedCommand()
    {
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        var name = (await Lab.LoginAsync(ClusterUse.Smoke))!.CaParameter;
        await aws.Ssm.PutParameterAsync(new() { Name = name, Value = "a slip", Type = "String", Overwrite = true });
        var refused = await ExpectRefusalAsync("not a PEM", Lab.StatusAsync);
        Assert.Contains($"delete the SSM parameter {name}", refused.Remedy.ToString().Replace("<cluster>", Lab.Settings.ClusterName));

        await aws.Ssm.DeleteParameterAsync(new() { Name = name });
        await Lab.FollowAsync(refused);

        await Lab.MustAsync("Smoke");
    }

    [Fact]
    public async Task AppliedGraph_Damaged_IsRecreatedAndNoNodeStops()
    {
        const string file = ".nuke/temp/local/local/applied-graph.json";
        var tasks = await Lab.TasksAsync();
        File.WriteAllText(Lab.PathOf(file), "{");
        var refused = await ExpectRefusalAsync("stack's resources cannot be read", "Deploy");
        Assert.Contains(refused.Next, line => line.Replace("<profile>", "local").Contains($"delete {file}", StringComparison.Ordinal));

        File.Delete(Lab.PathOf(file));
        await Lab.FollowAsync(refused);

        await Lab.StatusAsync();
        Assert.Equal(tasks, await Lab.TasksAsync());
    }

    [Fact]
    public async Task Rollback_HaltedByARule_FinishesWithThePrintedCommand()
    {
        var (before, originalConfig) = (await Lab.TasksAsync(), File.ReadAllText(Lab.ConfigPath));
        Lab.ConfigureRecovery("61mb");
        await Lab.MustAsync("Deploy");
        var client = await Lab.ClientAsync();
        await client.CreateIndexAsync("single", shards: 3, replicas: 0, default);
        var halted = await Lab.FailureOfAsync("Rollback");
        Assert.Equal("halted", Lab.LastRoll.Report!.Outcome);

        var run = await Lab.MustAsync(halted.Commands()[0]);

        await client.DeleteIndexAsync("single", default);
        File.WriteAllText(Lab.ConfigPath, originalConfig);
        Assert.Matches("Rollback +Changed", run.Output);
        Assert.Equal(Lab.Revisions(before), Lab.Revisions(await Lab.TasksAsync()));
    }

    [Fact]
    public async Task Security_SwitchedOff_FirstAdviceKeepsTheCluster()
    {
        var tasks = await Lab.TasksAsync();
        await Lab.FollowAsync(await ExpectRefusalAsync("formed with TLS", "Deploy --cluster-security off"));
        Assert.Equal(tasks, await Lab.TasksAsync());
    }

    [Fact]
    public async Task Curl_ForbiddenPath_NamesALoginThatMaySearch()
    {
        await Lab.CreateIndexAsync("books");
        await Lab.MustAsync("Application --application-name shop");

        var refused = await Lab.RunAsync("Curl /books/_search");

        Assert.False(refused.Succeeded);
        Assert.Contains("403", refused.Output, StringComparison.Ordinal);
        Assert.Contains("use --curl-as elastic", refused.Output, StringComparison.Ordinal);
        Assert.Contains("hits", (await Lab.MustAsync("Curl /books/_search --curl-as elastic")).Output, StringComparison.Ordinal);
        Assert.Contains("shop", (await Lab.FollowAsync(refused)).Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Curl /no-such-index/_count --curl-as elastic", "check the request's path")]
    [InlineData("Curl localhost:9200/_cat/nodes", "leave out the address")]
    public async Task Curl_WrongPath_SuggestsAValidRequest(string command, string advice)
    {
        var refused = await Lab.RunAsync(command);

        Assert.Contains(advice, refused.Output, StringComparison.Ordinal);
        Assert.Contains("es-a1", (await Lab.FollowAsync(refused)).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task RestoreDrill_OfAnIndexThatNoSnapshotHas_PassesAfterThePrintedCommand()
    {
        await Lab.CreateIndexAsync("late");
        await Lab.FollowAsync(await ExpectRefusalAsync("napshot", "RestoreDrill --drill-index late"));
        await Lab.MustAsync("RestoreDrill --drill-index late");
    }

    [Fact]
    public async Task Password_ThatTheClusterRefuses_IsReplacedByThePrintedCommand()
    {
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        var name = (await Lab.LoginAsync(ClusterUse.Smoke))!.PasswordParameter;
        await aws.Ssm.DeleteParameterAsync(new() { Name = name });
        Assert.Equal([["RotateSecrets"]], (await ExpectRefusalAsync("is missing", Lab.StatusAsync)).Commands());
        await aws.Ssm.PutParameterAsync(new() { Name = name, Value = "not-the-password", Type = "SecureString", Overwrite = true });
        var refused = await Lab.RunAsync(["Curl", "--curl-path", "/"]);
        Assert.Contains("refuses Quorum's own password", refused.Output, StringComparison.Ordinal);

        await Lab.FollowAsync(refused);

        await Lab.MustAsync("Smoke");
    }

    [Fact]
    public async Task Smoke_InADryRun_DoesNotBlameTheProfileForTheSkippedProbe() =>
        Assert.DoesNotContain("WriteProbe = false", (await Lab.MustAsync("Smoke --dry-run")).Output);

    [Fact]
    public async Task TlsState_ThatIsDamaged_IsReportedByItsFullName()
    {
        var name = $"{Lab.Settings.ParameterPath}/tls/state";
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        await aws.Ssm.PutParameterAsync(new() { Name = name, Value = "{}", Overwrite = true }, Lab.Cancellation);

        Assert.Contains($"{name} has a damaged value", (await Lab.RunAsync("RenewCertificates")).Output);
    }

    [Fact]
    public async Task Smoke_SlotThatWasStopped_PassesAfterThePrintedCommands()
    {
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        await aws.Ecs.UpdateServiceAsync(new() { Cluster = "quorum-test", Service = "es-c1", DesiredCount = 0 });
        await Lab.UntilAsync(status => !Lab.Slot(status, "es-c1").InCluster);

        var failed = await ExpectRefusalAsync("es-c1", "Smoke");
        foreach (var command in failed.Commands().DistinctBy(command => command[0])) await Lab.MustAsync(command);

        await Lab.MustAsync("Smoke");
    }

    private async Task<StageOutcome> ExpectRefusalAsync(string phrase, string command)
    {
        var refused = await Lab.FailureOfAsync(command);
        Assert.Contains(phrase, refused.Summary, StringComparison.Ordinal);
        return refused;
    }

    private static async Task<StageException> ExpectRefusalAsync(string phrase, Func<Task> command)
    {
        var refused = await Assert.ThrowsAsync<StageException>(command);
        Assert.Contains(phrase, refused.Message, StringComparison.Ordinal);
        return refused;
    }
}
