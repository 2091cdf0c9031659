using Amazon.ECS.Model;
using Quorum.Aws;
using Quorum.Commands.Local;
using Quorum.Commands.Operate;
using Quorum.Commands.Recover;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Local;
using Quorum.Pipeline;
using Quorum.Rollout;
using Quorum.Secrets;
using Quorum.Settings;
using Quorum.Smoke;
using Task = System.Threading.Tasks.Task;

namespace Quorum.Stories.Real;

/// <summary>What one deployment did.</summary>
/// <param name="Ended">Why it did not end well; null when it did.</param>
internal sealed record DeployRun(
    IReadOnlyList<StageOutcome> Outcomes,
    RollReport? Roll,
    ProofResult? Proof,
    StageException? Ended,
    IReadOnlyList<string> Said);

/// <summary>
/// A checkout of its own (images copied, sources linked) with an embedded AWS and real nodes of its own, driven as the build drives it.
/// </summary>
internal sealed class TestLab : IAsyncDisposable
{
    /// <summary>The test images of these versions have Elastic's security. An older one is for tests that are about its version.</summary>
    public const string UsualVersion = "8.19.21", NextMajor = "9.5.3";

    private readonly QuorumSettings _base;

    /// <param name="runtime"><c>containers</c> or <c>simulated</c>: what must run the nodes.</param>
    public TestLab(string repository, string runtime)
    {
        Repository = repository;
        Runtime = runtime;
        foreach (var file in Directory.EnumerateFiles(Path.Combine(repository, "images"), "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(Root, Path.GetRelativePath(repository, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
        Directory.CreateDirectory(Path.Combine(Root, ".nuke"));
        File.Copy(Path.Combine(repository, ".nuke", "parameters.json"), Path.Combine(Root, ".nuke", "parameters.json"));
        Parameters = new Dictionary<string, string>
        {
            ["Cloud"] = "local",
            ["ClusterName"] = "quorum-tests",
            ["DeployRegion"] = "eu-central-1",
            ["DeployAccount"] = "000000000000",
            ["LocalPort"] = $"{FreePort()}",
            ["LocalRuntime"] = AsUsersAskFor(runtime),
            ["ZoneCount"] = "3",
            ["SlotsPerZone"] = "2",
            ["SlotInstanceType"] = "m6i.large",
            ["VolumeSize"] = "20",
            ["VpcCidr"] = "10.42.0.0/16",
            ["RepositoryName"] = "quorum/elasticsearch",
            ["ImagePlatform"] = "linux/amd64",
            ["ClusterAccess"] = "direct",
            ["ClusterSecurity"] = "on",
            ["WriteProbe"] = "true",
            // 8.17.2 came out before the last 7.17 and 8.16, which the upgrades start from: there are no other images.
            // The only image of 9.x has a known problem, in a feature that no test uses.
            ["AllowVersions"] = "released-earlier+time-series-divergence-9.5",
        };
        _base = SettingsReader.Read(Root, "local", name => name is "ElasticsearchVersion" ? UsualVersion
            : name is "BaseImage" ? BaseOf(UsualVersion)
            : Parameters.GetValueOrDefault(name));
    }

    public string Repository { get; }

    /// <summary>What must run the nodes: <c>containers</c> or <c>simulated</c>.</summary>
    public string Runtime { get; }

    public IReadOnlyDictionary<string, string> Parameters { get; }

    public string Root { get; } = Directory.CreateTempSubdirectory("quorum-tests-").FullName;

    /// <summary>Present version; the next deployment goes to it.</summary>
    public string Version { get; set; } = UsualVersion;

    /// <summary>As given to <c>--infra-options</c>.</summary>
    public string InfraOptions { get; set; } = "";

    public int SlotsPerZone { get; set; } = 2;

    public QuorumSettings Settings => _base.WithInfraOptions(InfraOptions) with
    {
        ElasticsearchVersion = Version,
        BaseImage = BaseOf(Version),
        SlotsPerZone = SlotsPerZone,
    };

    /// <summary>Users get real nodes by leaving <c>LocalRuntime</c> at <c>auto</c>, so the tests get them that way too.</summary>
    public static string AsUsersAskFor(string runtime) => runtime == "simulated" ? runtime : "auto";

    /// <summary>With <c>auto</c>, a missing engine or image gives simulated nodes. A test on real nodes must not pass on those.</summary>
    public static async Task RequireRuntimeAsync(QuorumSettings settings, string runtime)
    {
        var cloud = await new LocalCloudProcess(settings, SystemClock.Instance).FindAsync(CancellationToken.None);
        if (cloud is null) return;

        PromiseBrokenException.Require(cloud.Runtime == runtime, $"the test needs {runtime}, and got {cloud.RuntimeReason}");
    }

    public static string BaseOf(string version) => $"docker.elastic.co/elasticsearch/elasticsearch:{version}";

    /// <summary>
    /// Sets one line of <c>elasticsearch.yml</c>, in the place of an earlier one for the same setting: a setting given twice does not
    /// start.
    /// </summary>
    public void Configure(string line) => Rewrite(line, added: true);

    public void Unconfigure(string line) => Rewrite(line, added: false);

    /// <summary>Puts one text in the place of another in a file of the image; the same the other way round takes it back.</summary>
    public void Replace(string file, string text, string by)
    {
        var path = Path.Combine(Settings.ImageFolder, file);
        var before = File.ReadAllText(path);
        PromiseBrokenException.Require(before.Contains(text, StringComparison.Ordinal), $"{file} has no {text}");
        File.WriteAllText(path, before.Replace(text, by, StringComparison.Ordinal));
    }

    private void Rewrite(string line, bool added)
    {
        var file = Path.Combine(Settings.ImageFolder, "config", "elasticsearch.yml");
        var key = line[..(line.IndexOf(':', StringComparison.Ordinal) + 1)];
        var others = File.ReadAllLines(file).Where(each => !each.StartsWith(key, StringComparison.Ordinal));
        File.WriteAllLines(file, added ? others.Append(line) : others);
    }

    /// <summary>What Deploy does; ends of the pipeline's own kind are part of the answer.</summary>
    public async Task<DeployRun> DeployAsync(
        CancellationToken cancellation,
        Action<StageProgress>? watch = null,
        Func<QuorumSettings, QuorumSettings>? change = null)
    {
        var said = new List<string>();
        var progress = new SynchronousProgress<StageProgress>(step =>
        {
            lock (said) said.Add($"{step.Item}: {step.State}");
            watch?.Invoke(step);
        });
        var outcomes = new List<StageOutcome>();
        var settings = change is null ? Settings : change(Settings);
        try
        {
            var rolled = await CommandCalls.DeployAsync(settings, SystemClock.Instance, outcomes.Add, progress, cancellation);
            await RequireRuntimeAsync(Settings, Runtime);
            return new(outcomes, rolled.Report, rolled.Proof, null, said);
        }
        catch (StageException ended)
        {
            var rolled = ended.Evidence as RolledCluster;
            return new(outcomes, rolled?.Report, rolled?.Proof, ended, said);
        }
    }

    public async Task<Drills.DrillResult> DrillAsync(string kind, CancellationToken cancellation)
    {
        using var context = new StageContext(Settings, SystemClock.Instance);
        var cluster = await context.ReadClusterAsync(cancellation);
        var run = await new DrillCommand(kind, null, WriteProbe: true).RunOnAsync(context, cluster, cancellation: cancellation);
        return run.Value;
    }

    /// <summary><c>Rollback --ecs-alone</c>.</summary>
    public async Task<RollReport> RollBackByEcsAloneAsync(Action<StageProgress> watch, CancellationToken cancellation)
    {
        using var context = new StageContext(Settings, SystemClock.Instance);
        var cluster = await context.ReadClusterAsync(cancellation);
        var run = await new RollbackCommand(EcsAlone: true).RollOnAsync(
            context, cluster, new SynchronousProgress<StageProgress>(watch), cancellation: cancellation);
        return run.Value.Report!;
    }

    /// <summary>Slot → ARN and revision of its running task.</summary>
    public async Task<IReadOnlyDictionary<string, string>> TasksAsync()
    {
        using var aws = new AwsClients(Settings);
        var listed = await aws.Ecs.ListTasksAsync(new ListTasksRequest { Cluster = Settings.EcsClusterName });
        if (listed.TaskArns is not { Count: > 0 }) return new Dictionary<string, string>();
        var described = await aws.Ecs.DescribeTasksAsync(
            new DescribeTasksRequest { Cluster = Settings.EcsClusterName, Tasks = listed.TaskArns });
        return described
            .Tasks.Where(task => task.LastStatus == "RUNNING")
            .ToDictionary(task => task.Group["service:".Length..], task => $"{task.TaskArn} {task.TaskDefinitionArn}");
    }

    /// <summary>Logs in as <c>elastic</c> where the cluster has security.</summary>
    public async Task<ElasticsearchClient> ClientAsync()
    {
        using var context = new StageContext(Settings, SystemClock.Instance);
        var cluster = await context.ReadClusterAsync(CancellationToken.None);
        return await cluster.ClientAsync(ClusterUse.Admin, CancellationToken.None);
    }

    /// <summary>Sends any request as <c>elastic</c>. A relative address goes to the first node.</summary>
    public async Task<HttpClient> HttpAsync()
    {
        using var context = new StageContext(Settings, SystemClock.Instance);
        var cluster = await context.ReadClusterAsync(CancellationToken.None);
        var login = await cluster.LoginAsync(ClusterUse.Admin, CancellationToken.None);
        var nodes = await cluster.NodesAsync(CancellationToken.None);
        return new HttpClient(cluster.Connections.Reach(login)) { BaseAddress = nodes[0] };
    }

    /// <summary>A client of the load balancer; null without one.</summary>
    public async Task<ElasticsearchClient?> EndpointClientAsync()
    {
        using var context = new StageContext(Settings, SystemClock.Instance);
        return await (await context.ReadClusterAsync(CancellationToken.None)).EndpointClientAsync(CancellationToken.None);
    }

    public async Task StrikeAsync(string slot, string fault)
    {
        using var http = new LocalAccessKey(Settings.LocalKeyFile).Client();
        (await http.PostAsync($"{Settings.LocalEndpoint}/_quorum/nodes/{slot}/{fault}", null)).EnsureSuccessStatusCode();
    }

    /// <summary>As a person does it, past the roll; returns when their tasks have ended.</summary>
    public async Task StopAsync(IReadOnlyList<string> slots, CancellationToken cancellation)
    {
        using var aws = new AwsClients(Settings);
        foreach (var slot in slots)
            await aws.Ecs.UpdateServiceAsync(
                new UpdateServiceRequest { Cluster = Settings.EcsClusterName, Service = slot, DesiredCount = 0 }, cancellation);
        while ((await TasksAsync()).Keys.Any(slots.Contains)) await Task.Delay(200, cancellation);
    }

    public async Task<int> CloudPidAsync() =>
        (await new LocalCloudProcess(Settings, SystemClock.Instance).FindAsync(CancellationToken.None))!.Pid;

    public async ValueTask DisposeAsync()
    {
        await new LocalDownCommand(Forget: true).RunOnAsync(Settings);
        Directory.Delete(Root, recursive: true);
    }

    public static int FreePort() => TestPorts.Free();
}
