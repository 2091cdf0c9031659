using Quorum.LocalCloud.Elasticsearch;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Host;
using Quorum.Models.Ecs;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Tests.Elasticsearch;

/// <summary>Simulated nodes with real HTTP on loopback addresses of their own.</summary>
internal sealed class SimulatedCluster : INodeController, ITaskEvents
{
    /// <summary>A simulated node starts faster than a Java process: nothing of interest happens in between.</summary>
    public static readonly ElasticsearchOptions Timings = new()
    {
        StartupMin = TimeSpan.FromMilliseconds(600),
        StartupMax = TimeSpan.FromMilliseconds(1200),
        StopMin = TimeSpan.FromMilliseconds(100),
        StopMax = TimeSpan.FromMilliseconds(300),
    };

    private static int _networks;
    private readonly Dictionary<string, string> _tasks = [];
    private readonly Dictionary<string, TaskCompletionSource<int>> _exits = [];
    private readonly string _network = $"127.{160 + Environment.ProcessId % 80}.{Interlocked.Increment(ref _networks) % 250}";
    private readonly NodeClient _client;
    private readonly LocalCloudHost _host;
    private int _sequence;

    public SimulatedCluster(string[]? names = null, string? folder = null, ElasticsearchOptions? options = null)
    {
        Folder = folder ?? Directory.CreateTempSubdirectory("quorum-es-").FullName;
        _host = LocalCloudHost
            .StartAsync(new HostOptions(Folder, 0, "simulated", TimeSpan.FromHours(1), false, 7), (_, _, _) => { })
            .GetAwaiter()
            .GetResult();
        Runtime = new SimulatedNodes(World, options ?? Timings);
        Runtime.Model.NodeEnded += node => { if (node.ExitMessage is { } why) Reasons.Add(why); };
        Names = names ?? ["es-a1", "es-b1", "es-c1"];
        Nodes = Names.ToDictionary(n => n, n => new Uri($"http://{Address(n)}:9200/"));
        _client = new(Nodes);
    }

    public string Folder { get; }
    public World World => _host.World;
    public SimulatedNodes Runtime { get; }
    public string[] Names { get; }
    public IReadOnlyDictionary<string, Uri> Nodes { get; }
    public const string SnapshotPath = "/snapshots";

    /// <summary>Shared by all slots; what a bucket is on an account.</summary>
    public string SnapshotFolder => Path.Combine(Folder, "snapshots");

    /// <summary>Nodes that have the folder not mounted.</summary>
    public HashSet<string> WithoutSnapshots { get; } = [];

    /// <summary>With TLS material the nodes have security on, and this class cannot ask them.</summary>
    public Dictionary<string, string> Secrets { get; } = [];

    public bool Bootstrap { get; set; } = true;
    public string Version { get; set; } = "8.17.2";
    public string? Config { get; set; }
    public bool KeepFolder { get; set; }
    public List<string> Reasons { get; } = [];

    public string Address(string name) => $"{_network}.{11 + Array.IndexOf(Names, name)}";

    public async Task<SimulatedCluster> StartAllAsync()
    {
        foreach (var name in Names)
            await StartAsync(name, null);
        foreach (var name in Names)
            await NodeClient.UntilAsync(
                () => GetAsync(name, $"_cluster/health?wait_for_nodes={Names.Length}&timeout=20s"), answer => answer.Status == 200);
        return this;
    }

    public Task StartAsync(string name, string? version = null)
    {
        var arn = $"arn:task/{name}/{Interlocked.Increment(ref _sequence)}";
        _tasks[name] = arn;
        _exits[arn] = new(TaskCreationOptions.RunContinuationsAsynchronously);
        var volume = Path.Combine(Folder, "volumes", name);
        Directory.CreateDirectory(volume);
        var labels = new Dictionary<string, string> { [NodeSettings.VersionLabel] = version ?? Version };
        if (Config is not null) labels[NodeSettings.ConfigLabel] = Config;
        var environment = new Dictionary<string, string>
        {
            ["node.name"] = name,
            ["cluster.name"] = "test",
            ["node.attr.zone"] = name[3].ToString(),
            ["discovery.seed_hosts"] = string.Join(",", Names.Select(n => n + ".test.internal")),
            ["cluster.routing.allocation.awareness.attributes"] = "zone",
            ["cluster.routing.allocation.awareness.force.zone.values"] = "a,b,c",
            ["path.repo"] = SnapshotPath,
            [NodeSettings.InitialMasters] = Bootstrap ? string.Join(",", Names) : "",
            [NodeSettings.Bootstrapped] = "",
        };
        Runtime.Start(
            new TaskLaunch(
                arn,
                "test-" + name,
                1,
                "image",
                new ImageConfig("sha256:0", labels, new Dictionary<string, string>()),
                environment,
                Secrets,
                name,
                "us-east-1" + name[3],
                Address(name),
                "vol-" + name,
                volume,
                1024,
                TimeSpan.FromSeconds(30))
            {
                Mounts = WithoutSnapshots.Contains(name) ? [] : [new LaunchMount(SnapshotFolder, SnapshotPath, false)],
            },
            this);
        return Task.CompletedTask;
    }

    public async Task StopAsync(string name)
    {
        Runtime.Stop(_tasks[name], TimeSpan.FromSeconds(30));
        await ExitAsync(name);
    }

    public async Task KillAsync(string name)
    {
        Runtime.Kill(_tasks[name]);
        await ExitAsync(name);
    }

    public Task<int> ExitAsync(string name) => _exits[_tasks[name]].Task.WaitAsync(LongTimeouts.TimeLimit);

    public Task<NodeAnswer> SendAsync(string name, string method, string path, string? body = null) =>
        _client.SendAsync(name, method, path, body);

    public Task<NodeAnswer> GetAsync(string name, string path) => SendAsync(name, "GET", path);

    public Task<NodeAnswer> PutAsync(string name, string path, string body) => SendAsync(name, "PUT", path, body);

    public async Task<string[]> NodeIdsAsync() =>
        [.. (await GetAsync("es-a1", "_nodes/_all/none")).Json!["nodes"]!.AsObject().Select(node => node.Key)];

    public Task GreenAsync(string via) =>
        NodeClient.UntilAsync(() => GetAsync(via, "_cluster/health?wait_for_status=green&timeout=5s"), r => r.Status == 200);

    public void Running(string taskArn) { }

    public void Health(string taskArn, bool healthy) { }

    public void Exited(string taskArn, int exitCode, string? reason)
    {
        _exits[taskArn].TrySetResult(exitCode);
    }

    public void StartFailed(string taskArn, string reason) => _exits[taskArn].TrySetException(new IOException(reason));

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await Runtime.DisposeAsync();
        await _host.DisposeAsync();
        if (!KeepFolder) Directory.Delete(Folder, recursive: true);
    }
}
