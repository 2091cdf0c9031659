using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Aws;
using Quorum.Commands.Operate;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Pipeline.Tests;

/// <summary>Only one run changes a cluster at a time. Each run is a process of its own, as a colleague's would be.</summary>
[Trait("Kind", "Scenario")]
public sealed class OneAtATimeTests(OneAtATimeTests.HeldRoll roll) : IClassFixture<OneAtATimeTests.HeldRoll>
{
    [Theory]
    [InlineData("Destroy")]
    [InlineData("Drill")]
    [InlineData("RotateSecrets")]
    public void Command_BesideARunningRoll_IsRefusedBeforeItChangesAnything(string target) => AssertRefused(target);

    /// <summary>Between two sets a cluster is green, and a roll for new certificates keeps the image: only the lock tells of it.</summary>
    [Theory]
    [InlineData("Drill")]
    [InlineData("RotateSecrets")]
    public async Task Work_CalledByAProgramBesideARollThatShowsNoSign_IsRefusedBeforeItChangesAnything(string work)
    {
        using var holder = new StageContext(roll.Deployment.Settings, SystemClock.Instance);
        var before = await roll.StateAsync();

        var refusal = await holder.LockedAsync(
            async () => await Record.ExceptionAsync(() => roll.Deployment.OnClusterAsync(RunAsync)), default);

        Assert.Equal(before, await roll.StateAsync());
        Assert.IsType<RollLockedException>(refusal);

        async Task<StageOutcome> RunAsync(StageContext context, ProvisionedCluster cluster) => work == "Drill"
            ? (await new DrillCommand("node", null, WriteProbe: true).RunOnAsync(context, cluster)).Outcome
            : (await new RotateSecretsCommand().RollOnAsync(context, cluster)).Outcome;
    }

    [Fact]
    public void Command_OnAnotherMachineOfTheSameName_DoesNotTakeTheLiveLock()
    {
        Assert.SkipUnless(roll.Beside.ContainsKey(HeldRoll.Elsewhere), "This user cannot make a process namespace.");
        AssertRefused(HeldRoll.Elsewhere);
    }

    [Fact]
    public void Deploy_WithOthersTrying_HoldsTheLockOnceAndCompletes()
    {
        Assert.True(roll.Deploy.ExitCode == 0, roll.Deploy.All);
        Assert.Equal(1, roll.Releases);
    }

    [Fact]
    public async Task WipeSlot_FromTheWipeToTheJoin_HoldsTheLockOnce()
    {
        using var aws = new AwsClients(roll.Deployment.Settings);
        await aws.Ecs.UpdateServiceAsync(new() { Cluster = "quorum-test", Service = "es-c1", DesiredCount = 0 });
        await roll.Deployment.UntilAsync(status => !Deployment.Slot(status, "es-c1").InCluster);

        Assert.Equal(1, await roll.ReleasesDuringAsync(() => roll.Deployment.RunAsync("WipeSlot", "--slot-to-wipe", "es-c1")));
    }

    [Fact]
    public async Task RestoreData_ThatAppliesTheClusterFolderAfterwards_HoldsTheLockOnce()
    {
        roll.Deployment.Copy.Write("cluster/ingest/tidy.json", """{ "processors": [] }""");

        var releases = await roll.ReleasesDuringAsync(async () => Assert.Contains(
            "1 change from cluster/", (await roll.Deployment.RunAsync("RestoreData", "--restore-features", "global-state")).Output));

        Assert.Equal(1, releases);
    }

    private void AssertRefused(string name)
    {
        var (run, before, after) = roll.Beside[name];
        Assert.True(run.ExitCode != 0 && run.All.Contains("is changing quorum-test", StringComparison.Ordinal), run.All);
        Assert.Equal(before, after);
    }

    /// <summary>Plays one roll that waits for a replica, and tries the other commands meanwhile.</summary>
    public sealed class HeldRoll : IAsyncLifetime
    {
        public const string Elsewhere = "RefreshInstances in another process namespace";

        private static readonly string[] Unshare = ["--pid", "--fork", "--mount-proc"];

        internal Deployment Deployment { get; } = new(slotsPerZone: 1);

        /// <summary>Each try, with the tasks and parameters before and after it.</summary>
        internal Dictionary<string, (ProcessResult Run, string Before, string After)> Beside { get; } = [];

        internal ProcessResult Deploy { get; private set; } = null!;

        internal int Releases { get; private set; }

        private string LockName => $"{Deployment.Settings.ParameterPath}/roll/lock";

        public async ValueTask InitializeAsync()
        {
            await Deployment.DeployAsync();
            await Deployment.ConfigureAsync("71mb");
            await (await Deployment.ClientAsync()).CreateIndexAsync("in-the-way", shards: 1, replicas: 2, default);
            using var http = await Deployment.HttpAsync();
            await http.GetStringAsync("_cluster/health/in-the-way?wait_for_status=green&timeout=90s");
            var noReplicas = new Dictionary<string, string> { ["index.routing.allocation.enable"] = "primaries" };
            (await http.PutAsJsonAsync("in-the-way/_settings", noReplicas)).EnsureSuccessStatusCode();
            Releases = await ReleasesDuringAsync(async () =>
                Deploy = await Deployment.Copy.RunWithAsync(null, ["Deploy"], ("[in-the-way]", _ => TryOthersAsync())));
        }

        public ValueTask DisposeAsync() => Deployment.DisposeAsync();

        /// <summary>How often the lock was freed, by the versions of its parameter.</summary>
        internal async Task<int> ReleasesDuringAsync(Func<Task> work)
        {
            using var aws = new AwsClients(Deployment.Settings);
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

        private async Task TryOthersAsync()
        {
            var copy = Deployment.Copy;
            var tries = new Dictionary<string, System.Diagnostics.ProcessStartInfo>
            {
                ["Destroy"] = copy.StartOf(null, ["Destroy", "--confirm", "quorum-test"]),
                ["Drill"] = copy.StartOf(null, ["Drill", "--drill-kind", "node"]),
                ["RotateSecrets"] = copy.StartOf(null, ["RotateSecrets"]),
            };
            if (ProcessRun.OnPath("unshare") is { } unshare
                && (await ProcessRun.RunAsync(ProcessRun.Start(unshare, copy.Root, [.. Unshare, "true"], null))).ExitCode == 0)
            {
                var start = tries[Elsewhere] = copy.StartOf(null, ["RefreshInstances"]);
                foreach (var word in Unshare.Append(start.FileName).Reverse()) start.ArgumentList.Insert(0, word);
                start.FileName = unshare;
            }
            var before = await StateAsync();
            var runs = await Task.WhenAll(tries.Select(async each => (Name: each.Key, Run: await ProcessRun.RunAsync(each.Value))));
            var after = await StateAsync();
            foreach (var (name, run) in runs) Beside[name] = (run, before, after);
            await (await Deployment.ClientAsync()).DeleteIndexAsync("in-the-way", default);
        }

        internal async Task<string> StateAsync()
        {
            using var aws = new AwsClients(Deployment.Settings);
            var secrets = await aws.Ssm.Paginators.GetParametersByPath(new() { Path = "/", Recursive = true }).Responses
                .SelectMany(page => page.Parameters ?? [])
                .Where(parameter => !parameter.Name.Contains("/roll/", StringComparison.Ordinal))
                .Select(parameter => $"{parameter.Name}:{parameter.Version}")
                .ToListAsync();
            return string.Join('\n', [.. await Deployment.TasksAsync(), .. secrets]);
        }
    }
}
