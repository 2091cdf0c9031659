using System.Diagnostics;
using System.Text.Json.Nodes;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster;
using Quorum.Base.Running;

namespace Quorum.Scenarios.Base.Running;

/// <summary>Only one run changes a cluster at a time.</summary>
public sealed class OneAtATimeTests : LabScenario
{
    private static readonly string[] UnshareArguments = ["--pid", "--fork", "--mount-proc"];

    private string LockName => $"{Lab.Settings.ParameterPath}/roll/lock";

    /// <summary>Tries other commands while a roll is waiting for a replica.</summary>
    [Fact]
    [NeedsProcess("runs that are processes of their own, as a colleague's would be")]
    public async Task Deploy_WithOthersTrying_HoldsTheLockOnceAndTheyChangeNothing()
    {
        Lab.ConfigureRecovery("71mb");
        await (await Lab.ClientAsync()).CreateIndexAsync("in-the-way", shards: 1, replicas: 2, default);
        await Lab.SendAsync("GET", "/_cluster/health/in-the-way?wait_for_status=green&timeout=90s");
        await Lab.SendAsync("PUT", "/in-the-way/_settings", """{"index.routing.allocation.enable":"primaries"}""");

        var releases = await CountLockReleasesAsync(async () =>
        {
            string[] despiteTheSetting = ["Deploy", "--skip-rules", "copies-return"];
            var deploy = await Lab.Copy.RunWithAsync(null, despiteTheSetting, ("[in-the-way]", _ => TryOtherCommandsAsync()));
            Assert.True(deploy.ExitCode == 0, deploy.All);
            Assert.Contains("[in-the-way]", deploy.Output, StringComparison.Ordinal);
        });

        Assert.Equal(1, releases);
    }

    /// <summary>
    /// Sometimes only the lock shows that a roll is in progress: the cluster is green between restarts, and a roll for new certificates
    /// does not change the image.
    /// </summary>
    [Theory]
    [InlineData("Drill --drill-kind node")]
    [InlineData("RotateSecrets")]
    public async Task Work_BesideARollThatShowsNoSign_IsRefusedBeforeItChangesAnything(string command)
    {
        using var holder = new StageContext(Lab.Settings, Lab.Clock);
        var before = await StateAsync();

        await using (await holder.Lock.HoldAsync(Lab.Cancellation))
        {
            var refused = await Lab.RunAsync(command);
            Assert.False(refused.Succeeded);
        }

        Assert.Equal(before, await StateAsync());
        Assert.Contains($"is changing {Lab.ClusterName}", Lab.LastResults.LockedMessage, StringComparison.Ordinal);
    }

    [Fact]
    public async Task WipeSlot_FromTheWipeToTheJoin_HoldsTheLockOnce()
    {
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        await aws.Ecs.UpdateServiceAsync(new() { Cluster = "quorum-test", Service = "es-c1", DesiredCount = 0 });
        await Lab.UntilAsync(status => !Lab.Slot(status, "es-c1").InCluster);

        Assert.Equal(1, await CountLockReleasesAsync(() => Lab.MustAsync("WipeSlot", "--slot-to-wipe", "es-c1")));
    }

    [Fact]
    public async Task RestoreData_ThatAppliesTheClusterFolderAfterwards_HoldsTheLockOnce()
    {
        Lab.Copy.Write("cluster/ingest/tidy.json", """{ "processors": [] }""");

        var releases = await CountLockReleasesAsync(async () => Assert.Contains(
            "1 change from cluster/", (await Lab.MustAsync("RestoreData", "--restore-features", "global-state")).Output));

        Assert.Equal(1, releases);
    }

    /// <summary>Counts how often the lock was released during the work, using the version history of its SSM parameter.</summary>
    private async Task<int> CountLockReleasesAsync(Func<Task> work)
    {
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        var first = (await ReadAsync(LockName)).Version + 1;
        await work();
        var (releases, last) = (0, (await ReadAsync(LockName)).Version);
        for (var version = first; version <= last; version++)
        {
            if ($"{JsonNode.Parse((await ReadAsync($"{LockName}:{version}")).Value)!["token"]}" == "") releases++;
        }
        return releases;

        async Task<Parameter> ReadAsync(string name) => (await aws.Ssm.GetParameterAsync(new() { Name = name })).Parameter;
    }

    private async Task TryOtherCommandsAsync()
    {
        var copy = Lab.Copy;
        List<ProcessStartInfo> competingRuns =
        [
            copy.StartOf(null, ["Destroy", "--confirm", "quorum-test"]),
            copy.StartOf(null, ["Drill", "--drill-kind", "node"]),
            copy.StartOf(null, ["RotateSecrets"]),
        ];
        // A run in another PID namespace simulates a different machine with the same host name.
        if (ProcessRun.OnPath("unshare") is { } unshare
            && (await ProcessRun.RunAsync(ProcessRun.Start(unshare, copy.Root, [.. UnshareArguments, "true"], null))).ExitCode == 0)
        {
            var start = copy.StartOf(null, ["RefreshInstances"]);
            foreach (var word in UnshareArguments.Append(start.FileName).Reverse()) start.ArgumentList.Insert(0, word);
            start.FileName = unshare;
            competingRuns.Add(start);
        }
        var before = await StateAsync();
        var runs = await Task.WhenAll(competingRuns.Select(start => ProcessRun.RunAsync(start)));
        Assert.All(runs, run => Assert.True(run.ExitCode != 0 && run.All.Contains("is changing quorum-test"), run.All));
        Assert.Equal(before, await StateAsync());
        await (await Lab.ClientAsync()).DeleteIndexAsync("in-the-way", default);
    }

    private async Task<string> StateAsync()
    {
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        var secrets = await aws.Ssm.Paginators.GetParametersByPath(new() { Path = "/", Recursive = true }).Responses
            .SelectMany(page => page.Parameters ?? [])
            .Where(parameter => !parameter.Name.Contains("/roll/", StringComparison.Ordinal))
            .Select(parameter => $"{parameter.Name}:{parameter.Version}")
            .ToListAsync();
        return string.Join('\n', [.. await Lab.TasksAsync(), .. secrets]);
    }
}
