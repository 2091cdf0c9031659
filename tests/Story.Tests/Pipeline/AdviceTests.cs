using Quorum.Aws;
using Quorum.Commands.Inspect;
using Quorum.Commands.Local;
using Quorum.Commands.Operate;
using Quorum.Commands.Recover;
using Quorum.Foundation;
using Quorum.Roll;
using Quorum.Rollout;
using Quorum.Secrets;

namespace Quorum.Pipeline.Tests;

/// <summary>A failure prints a command; the test runs it, and the failure is gone.</summary>
[Trait("Kind", "Scenario")]
public sealed class AdviceTests(DeployedCluster cluster) : IClassFixture<DeployedCluster>
{
    private readonly Deployment _shared = cluster.Deployment;

    [Fact]
    public async Task Newcomer_WhoOnlyFollowsWhatIsPrinted_GetsAClusterAndIsRidOfItAgain()
    {
        await using var deployment = new Deployment(slotsPerZone: 1);
        await UpAsync("simulated");
        await deployment.FollowAsync(await RefusedAsync("Nothing is provisioned", deployment.StatusAsync));
        var undeployed = await RefusedAsync("is not deployed", RefreshAsync);
        Assert.Equal(undeployed.Commands(), (await RefusedAsync("No slot runs yet", () => RotateAsync(deployment))).Commands());
        await deployment.FollowAsync(undeployed);
        await RefreshAsync();

        var plan = await deployment.FollowAsync(await RefusedAsync("no roll to take back", () => deployment.RollbackAsync()));
        Assert.Contains("nothing to build or push", plan.Output, StringComparison.Ordinal);

        await new LocalDownCommand(Forget: false).RunOnAsync(deployment.Settings);
        await deployment.FollowAsync(await RefusedAsync("does not run", deployment.StatusAsync));
        var runtime = await RefusedAsync("LocalRuntime = containers", () => UpAsync("containers"));
        string[] typed = ["LocalUp", "--local-runtime", "containers"];
        await deployment.FollowAsync(runtime, typed);
        Assert.Equal(HealthStatus.Green, (await deployment.StatusAsync()).Health);

        await deployment.FollowAsync(await RefusedAsync("Nothing was deleted", () => deployment.OnClusterAsync(
            (context, _) => new DestroyCommand(null, Confirm: "no").RunOnAsync(context))), "Destroy");
        Assert.Empty(await deployment.InstancesAsync("running"));
        await deployment.RunAsync(runtime.Commands(typed)[1]);
        Assert.False(Directory.Exists(deployment.Copy.LocalFolder));

        Task UpAsync(string nodes) =>
            new LocalUpCommand().RunOnAsync(deployment.Settings with { LocalRuntime = nodes });

        Task RefreshAsync() =>
            deployment.OnClusterAsync((context, cluster) => new RefreshInstancesCommand().RollOnAsync(context, cluster));
    }

    [Theory]
    [InlineData("es-a1/key")]
    [InlineData("ca-certificate")]
    public async Task Parameter_Deleted_IsMadeAgainByThePrintedCommand(string name)
    {
        using var aws = new AwsClients(_shared.Settings);
        var all = await new SecretStore(aws.Ssm, new Redaction()).NamesAsync(_shared.Settings.ParameterPath, default);
        await aws.Ssm.DeleteParameterAsync(new() { Name = all.Single(each => each.EndsWith(name, StringComparison.Ordinal)) });

        var missing = await RefusedAsync(name, LookAsync);
        Assert.Equal(missing.Commands()[0], (await RefusedAsync("is missing", () => RotateAsync(_shared))).Commands()[0]);

        await _shared.FollowAsync(missing);

        await LookAsync();

        async Task LookAsync()
        {
            await _shared.StatusAsync();
            await _shared.OnClusterAsync((context, there) => new VerifyCommand().RunOnAsync(context, there));
        }
    }

    [Fact]
    public async Task CaCertificate_Overwritten_IsWrittenAgainByThePrintedCommand()
    {
        using var aws = new AwsClients(_shared.Settings);
        var name = (await _shared.LoginAsync(ClusterUse.Smoke))!.CaParameter;
        await aws.Ssm.PutParameterAsync(new() { Name = name, Value = "a slip", Type = "String", Overwrite = true });
        var refused = await RefusedAsync("not a PEM", _shared.StatusAsync);
        Assert.Contains($"delete the SSM parameter {name}", refused.WayOut.Replace("<cluster>", _shared.Settings.ClusterName));

        await aws.Ssm.DeleteParameterAsync(new() { Name = name });
        await _shared.FollowAsync(refused);

        await _shared.SmokeAsync();
    }

    [Fact]
    public async Task AppliedGraph_Damaged_IsMadeAgainAndNoNodeStops()
    {
        const string file = ".nuke/temp/local/local/applied-graph.json";
        var tasks = await _shared.TasksAsync();
        await File.WriteAllTextAsync(_shared.Copy.At(file), "{");
        var refused = await RefusedAsync("graph cannot be read", () => _shared.DeployAsync());
        Assert.Contains($"delete {file}", refused.WayOut.Replace("<profile>", "local"), StringComparison.Ordinal);

        File.Delete(_shared.Copy.At(file));
        await _shared.FollowAsync(refused);

        await _shared.StatusAsync();
        Assert.Equal(tasks, await _shared.TasksAsync());
    }

    [Fact]
    public async Task Rollback_HaltedByARule_GoesBackWithThePrintedCommand()
    {
        var (before, good) = (await _shared.TasksAsync(), await File.ReadAllTextAsync(_shared.ConfigFile));
        await _shared.ConfigureAsync("61mb");
        await _shared.DeployAsync();
        var client = await _shared.ClientAsync();
        await client.CreateIndexAsync("single", shards: 3, replicas: 0, default);
        var halted = await Assert.ThrowsAsync<RollEndedException>(() => _shared.RollbackAsync());

        // The smoke test after it fails, as it should for an index without replicas.
        var run = await _shared.Copy.RunWithAsync(null, halted.Commands("Rollback")[0]);

        await client.DeleteIndexAsync("single", default);
        await File.WriteAllTextAsync(_shared.ConfigFile, good);
        Assert.Matches("Rollback +Changed", run.Output);
        Assert.Equal(Deployment.Revisions(before), Deployment.Revisions(await _shared.TasksAsync()));
    }

    [Fact]
    public async Task Security_SwitchedOff_FirstAdviceKeepsTheCluster()
    {
        string[] typed = ["Deploy", "--cluster-security", "off"];
        var tasks = await _shared.TasksAsync();
        await _shared.FollowAsync(await RefusedAsync("formed with TLS", () => _shared.DeployAsync(_shared.By(typed))), typed);
        Assert.Equal(tasks, await _shared.TasksAsync());
    }

    [Fact]
    public async Task Curl_ForbiddenPath_PrintsOneThatAnswers()
    {
        var refused = await RefusedAsync(
            "403", () => _shared.OnClusterAsync((_, there) => CommandCalls.CurlAsync(there, "/books/_search")));
        Assert.Contains("es-a1", (await _shared.FollowAsync(refused)).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task RestoreDrill_OfAnIndexThatNoSnapshotHas_PassesAfterThePrintedCommand()
    {
        await _shared.CreateIndexAsync("late");
        await _shared.FollowAsync(await RefusedAsync("napshot", DrillAsync));
        await DrillAsync();

        Task DrillAsync() =>
            _shared.OnClusterAsync((context, there) => new RestoreDrillCommand("late").RunOnAsync(context, there));
    }

    [Fact]
    public async Task Password_ThatTheClusterRefuses_IsReplacedByThePrintedCommand()
    {
        using var aws = new AwsClients(_shared.Settings);
        var name = (await _shared.LoginAsync(ClusterUse.Smoke))!.PasswordParameter;
        await aws.Ssm.DeleteParameterAsync(new() { Name = name });
        Assert.Equal([["RotateSecrets"]], (await RefusedAsync("is missing", _shared.StatusAsync)).Commands());
        await aws.Ssm.PutParameterAsync(new() { Name = name, Value = "not-the-password", Type = "SecureString", Overwrite = true });
        var refused = await _shared.Copy.RunWithAsync(null, ["Curl", "--curl-path", "/"]);
        Assert.Contains("refuses the pipeline's password", refused.All, StringComparison.Ordinal);

        await _shared.FollowAsync(refused);

        await _shared.SmokeAsync();
    }

    [Fact]
    public async Task Smoke_SlotThatWasStopped_PassesAfterThePrintedCommands()
    {
        using var aws = new AwsClients(_shared.Settings);
        await aws.Ecs.UpdateServiceAsync(new() { Cluster = "quorum-test", Service = "es-c1", DesiredCount = 0 });
        await _shared.UntilAsync(status => !Deployment.Slot(status, "es-c1").InCluster);

        var failed = await RefusedAsync("es-c1", () => _shared.SmokeAsync());
        foreach (var command in failed.Commands().DistinctBy(command => command[0])) await _shared.RunAsync(command);

        await _shared.SmokeAsync();
    }

    private static Task RotateAsync(Deployment deployment) =>
        deployment.OnClusterAsync((context, there) => new RotateSecretsCommand().RollOnAsync(context, there));

    private static async Task<StageException> RefusedAsync(string words, Func<Task> command)
    {
        var refused = await Assert.ThrowsAsync<StageException>(command);
        Assert.Contains(words, refused.Message, StringComparison.Ordinal);
        return refused;
    }
}
