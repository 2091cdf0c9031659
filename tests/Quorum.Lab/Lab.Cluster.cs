using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Features.Status;
using Quorum.Foundation;
using Quorum.Rollout.Observing;
using DesiredStatus = Amazon.ECS.DesiredStatus;

namespace Quorum.Testing;

// Helpers that let a scenario query and change the cluster directly, without Quorum's commands.
internal sealed partial class Lab
{
    /// <summary>The sample index in every cluster that is created from <c>Shape.WithBooks</c>.</summary>
    public const string Books = "books";

    public const string SecurityIndex = ".security-7";

    public const int BookCount = 60, ShardCount = 3;

    public static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentQueue<StageContext> _contexts = new();

    public static SynchronousProgress<StageProgress> SilentProgress { get; } = new(_ => { });

    private QuorumSettings DirectAccessSettings => Settings with { Access = "direct" };

    public static IEnumerable<SlotStatus> Slots(ClusterStatus status) => status.Zones.SelectMany(zone => zone.Slots);

    public static SlotStatus Slot(ClusterStatus status, string name) => Slots(status).Single(slot => slot.Name == name);

    public static bool IsGreenAndComplete(ClusterStatus status) =>
        status is { Health: HealthStatus.Green, Deployments: [] } && Slots(status).All(slot => slot.InCluster);

    public string VolumeFolderOf(string slot) => Path.Combine(Settings.LocalFolder, "volumes", slot);

    /// <summary>Reads the ID that a simulated node keeps on its slot's volume.</summary>
    public string NodeIdOf(string slot) =>
        (string)JsonNode.Parse(File.ReadAllText(Path.Combine(VolumeFolderOf(slot), "quorum", "node.json")))!["NodeId"]!;

    public Task<T> OnClusterAsync<T>(Func<ProvisionedCluster, Task<T>> work) => OnClusterAsync((_, cluster) => work(cluster));

    /// <summary>Gives the existing cluster to a test of one of a command's parts. To run a command, type its command line.</summary>
    public async Task<T> OnClusterAsync<T>(Func<StageContext, ProvisionedCluster, Task<T>> work, QuorumSettings? settings = null)
    {
        using var context = new StageContext(settings ?? Settings, Clock);
        return await work(context, await context.FindClusterAsync(Cancellation));
    }

    public Task<ClusterStatus> StatusAsync() => OnClusterAsync(cluster => cluster.Status.ReadAsync(Cancellation));

    /// <summary>Waits between two polls. Throws if the scenario has exceeded its time limit.</summary>
    /// <remarks>Real nodes are polled less often, because each poll opens TLS connections that take CPU time from starting nodes.</remarks>
    public Task PauseAsync() => Clock.Delay(IsReal ? 3 * PollInterval : PollInterval, Cancellation);

    public async Task UntilAsync(Func<Task<bool>> condition)
    {
        while (!await condition()) await PauseAsync();
    }

    public async Task<ClusterStatus> UntilAsync(Func<ClusterStatus, bool> condition)
    {
        while (true)
        {
            var status = await OnClusterAsync(cluster => cluster.Status.ReadOrNullAsync(Cancellation));
            if (status is not null && condition(status)) return status;

            await PauseAsync();
        }
    }

    /// <summary>Returns a client that is logged in as the user <c>elastic</c>.</summary>
    public async Task<ElasticsearchClient> ClientAsync()
    {
        var cluster = await OpenClusterAsync(DirectAccessSettings);
        return await cluster.ClientAsync(ClusterUse.Admin, Cancellation);
    }

    /// <summary>
    /// Returns an HTTP client for the user <c>elastic</c>. Relative URLs go to the node at the specified position in the slot list.
    /// </summary>
    public async Task<HttpClient> HttpAsync(int slotIndex = 0)
    {
        var cluster = await OpenClusterAsync(DirectAccessSettings);
        var login = await cluster.LoginAsync(ClusterUse.Admin, Cancellation);
        var nodes = await cluster.NodesAsync(Cancellation);
        return new(cluster.Connections.CreateHandler(login)) { BaseAddress = nodes[slotIndex] };
    }

    /// <summary>Creates an empty index with one replica.</summary>
    public async Task CreateIndexAsync(string name, int shards = 1) =>
        await (await ClientAsync()).CreateIndexAsync(name, shards, replicas: 1, Cancellation);

    public async Task<int> StartedCopiesAsync(string index) =>
        (await (await ClientAsync()).ShardsAsync(Cancellation)).Count(copy => copy.Index == index && copy.State == ShardState.Started);

    /// <summary>Sends a request as the user <c>elastic</c>, and throws if the request fails.</summary>
    public Task<string> SendAsync(string method, string path, string? json = null) => OnClusterAsync(async cluster =>
    {
        var login = await cluster.LoginAsync(ClusterUse.Admin, Cancellation);
        using var http = new HttpMessageInvoker(cluster.Connections.CreateHandler(login));
        var transport = new ElasticsearchTransport(http, await cluster.NodesAsync(Cancellation), new(), Clock);
        var call = new ElasticsearchCall(new(method), path) { Body = json is null ? null : System.Text.Encoding.UTF8.GetBytes(json) };
        var answer = await DeprecationWatch.IgnoringAsync(() => transport.SendAsync(call, Cancellation));
        return System.Text.Encoding.UTF8.GetString(answer.Bytes);
    });

    public async Task<JsonNode> GetAsync(string path) => JsonNode.Parse(await SendAsync("GET", path))!;

    /// <summary>Creates an index with <see cref="ShardCount"/> shards, and fills it with documents.</summary>
    public async Task FillAsync(string index, int documents, int replicas)
    {
        var client = await ClientAsync();
        await client.CreateIndexAsync(index, ShardCount, replicas, Cancellation);
        await client.WaitAsync("wait_for_status=green", TimeSpan.FromMinutes(1), Cancellation, index);
        var sources = Enumerable.Range(1, documents).Select(n => KeyValuePair.Create($"{n}", $$"""{"title":"Book {{n}}"}"""));
        await client.BulkCreateAsync(index, sources, Cancellation);
        await client.RefreshAsync(index, Cancellation);
    }

    /// <summary>Removes the security index's replica, so that the index is unavailable whenever its node is down.</summary>
    public async Task RemoveSecurityReplicaAsync()
    {
        const string oneCopy = """{"security":{"index.auto_expand_replicas":"false","index.number_of_replicas":0}}""";
        if (IsReal) await SendAsync("PUT", "/_security/settings", oneCopy);
        else await CallCloudAsync(HttpMethod.Put, "security-index");
        await SendAsync("GET", $"/_cluster/health/{SecurityIndex}?wait_for_status=green");
    }

    /// <param name="fault">kill, pause, resume, cut, heal, fill or free.</param>
    public Task InjectFaultAsync(string slot, string fault) => CallCloudAsync(HttpMethod.Post, $"nodes/{slot}/{fault}");

    /// <summary>Calls the embedded AWS's own API.</summary>
    public async Task CallCloudAsync(HttpMethod method, string path)
    {
        using var http = new LocalAccessKey(Settings.LocalKeyFile).Client();
        using var answer = await http.SendAsync(new(method, $"{Settings.LocalEndpoint}/_quorum/{path}"), Cancellation);
        var text = await answer.Content.ReadAsStringAsync(Cancellation);
        GuaranteeViolatedException.Require(answer.IsSuccessStatusCode, $"{path}: {text}");
    }

    /// <summary>Sets the services' desired count to 0, and waits until their tasks have stopped.</summary>
    public async Task StopAsync(params string[] slots)
    {
        await SetDesiredCountAsync(0, slots);
        using var aws = new AwsClients(Settings, Clock);
        var ecs = new EcsClusterReader(aws.Ecs, Settings.EcsClusterName);
        await UntilAsync(async () => (await ecs.TasksAsync([DesiredStatus.RUNNING, DesiredStatus.STOPPED], Cancellation))
            .All(task => task.LastStatus == "STOPPED" || !slots.Contains(task.Group.Split(':')[^1])));
    }

    public Task StartSlotsAsync(params string[] slots) => SetDesiredCountAsync(1, slots);

    /// <summary>Restarts the slots with empty volumes.</summary>
    public async Task LoseVolumesAsync(params string[] slots)
    {
        await StopAsync(slots);
        foreach (var slot in slots) EmptyVolume(slot);
        await StartSlotsAsync(slots);
    }

    /// <summary>Deletes the contents of a stopped slot's volume.</summary>
    public void EmptyVolume(string slot) => EmptyFolder(VolumeFolderOf(slot));

    public static void EmptyFolder(string path)
    {
        foreach (var folder in Directory.GetDirectories(path)) Directory.Delete(folder, recursive: true);
        foreach (var file in Directory.GetFiles(path)) File.Delete(file);
    }

    /// <summary>
    /// Connects to the cluster. The context stays open until the lab stops the cluster, because a client may need it later to read the
    /// rescue login.
    /// </summary>
    private Task<ProvisionedCluster> OpenClusterAsync(QuorumSettings settings)
    {
        var context = new StageContext(settings, Clock);
        _contexts.Enqueue(context);
        return context.FindClusterAsync(Cancellation);
    }

    private void CloseContexts()
    {
        while (_contexts.TryDequeue(out var context)) context.Dispose();
    }

    private async Task SetDesiredCountAsync(int tasks, string[] slots)
    {
        using var aws = new AwsClients(Settings, Clock);
        foreach (var slot in slots)
            await aws.Ecs.UpdateServiceAsync(
                new() { Cluster = Settings.EcsClusterName, Service = slot, DesiredCount = tasks }, Cancellation);
    }
}
