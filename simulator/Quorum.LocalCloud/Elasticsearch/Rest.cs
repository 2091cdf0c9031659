using System.Collections.Concurrent;
using Quorum.LocalCloud.Elasticsearch.Security;
using Quorum.LocalCloud.Foundation;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>
/// Elasticsearch's REST API on the model. Any node coordinates: it answers from its own view, and what needs a master waits for one as long
/// as <c>master_timeout</c> says.
/// </summary>
/// <param name="files">Where the snapshots' documents are.</param>
internal sealed partial class Rest(World world, ClusterModel model, NodeSecurities securities, SnapshotFiles files)
{
    private const string BuildHash = "simulated";

    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);

    private readonly Guard _guard = new(world);
    private TaskCompletionSource _change = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>How often the nodes were asked to change something, by Elasticsearch's name of the action.</summary>
    internal ConcurrentDictionary<string, int> Writes { get; } = new();

    /// <summary>Wakes what waits for a change; called under the world's lock.</summary>
    public void Wake()
    {
        var waiting = _change;
        _change = new(TaskCreationOptions.RunContinuationsAsynchronously);
        waiting.TrySetResult();
    }

    public async Task<RestReply> HandleAsync(RestCall call)
    {
        try
        {
            var route = Array.Find(Routes, each => each.Takes(call));
            if (route is not null && UnimplementedApis.IsUnimplementedApi(call, route)) route = null;
            call.Route = route;
            if (securities.Find(call.Node) is { } security) call.Caller = _guard.Admit(security, call, route);
            if (route is null) throw RestError.NotModelled(call);
            call.Allow(route.Parameters);
            RefuseMissingSecurityIndex(call);
            foreach (var action in route.Actions.Where(action => call.Method is not ("GET" or "HEAD") && !IsReading(action)))
                Writes.AddOrUpdate(action, 1, (_, count) => count + 1);
            var reply = await route.Answer(call);
            if (reply.Json is not null && call.Query("filter_path") is { Length: > 0 } filter)
                reply = reply with { Json = FilterPath.Apply(reply.Json, filter) };
            return reply with { Pretty = call.Flag("pretty", reply.Pretty) };
        }
        catch (RestError e)
        {
            // Names the user and the action; what was presented as password is in no message.
            if (e.Status is 401 or 403) world.Log.Write($"node {call.Node.Name}: {call.Method} {call.Path}: {e.Status} {e.Message}");
            // The answer to HEAD has no body that could say it.
            if (e.IsNotModelled && call.Method == "HEAD") call.Warn(e.Reason!);
            return new RestReply(e.Status, e.Body, Pretty: call.Flag("pretty"));
        }
    }

    private static bool IsReading(string action) =>
        action.Contains(":monitor/") || action.Contains(":data/read/") || action.EndsWith("/simulate", StringComparison.Ordinal);

    /// <summary>An answer from what the node itself knows.</summary>
    private Func<RestCall, Task<RestReply>> Here(Func<RestCall, object> answer) =>
        call => Task.FromResult(world.Do(() => RestReply.Of(answer(call))));

    /// <summary>An answer from the cluster's state: the master's, or with <c>local</c> the node's own view of it.</summary>
    private Func<RestCall, Task<RestReply>> FromState(Func<RestCall, ClusterState, object> answer) => call =>
        call.Flag("local") && call.Node.Cluster is { } view
            ? Task.FromResult(world.Do(() => RestReply.Of(answer(call, view))))
            : WithMasterAsync(call, state => answer(call, state));

    /// <summary>A change of the cluster's state that is only acknowledged.</summary>
    private Func<RestCall, Task<RestReply>> Change(Func<RestCall, ClusterState, UpdateOutcome> change) =>
        call => UpdateAsync(call, state => change(call, state));

    /// <summary>Asks again after every change until there is an answer or the time is over; null then.</summary>
    private async Task<T?> UntilAsync<T>(RestCall call, Func<T?> attempt, TimeSpan limit) where T : class
    {
        var until = world.Time.GetUtcNow() + (limit < TimeSpan.Zero ? TimeSpan.FromDays(1) : limit);
        while (true)
        {
            var (answer, change) = world.Do(() => (attempt(), _change.Task));
            if (answer is not null) return answer;
            var left = until - world.Time.GetUtcNow();
            if (left <= TimeSpan.Zero) return null;
            // A delay ends without a change of state, so this checks again now and then.
            var pause = left < LookInterval ? left : LookInterval;
            await Task.WhenAny(change, Task.Delay(pause, world.Time, call.Cancellation));
            call.Cancellation.ThrowIfCancellationRequested();
        }
    }

    private async Task<RestReply> WithMasterAsync(RestCall call, Func<ClusterState, object> answer, TimeSpan? limit = null) =>
        await UntilAsync(
            call,
            () => model.HasMaster(call.Node) ? RestReply.Of(answer(call.Node.Cluster!)) : null,
            limit ?? call.Time("master_timeout", DefaultTimeout))
        ?? throw RestError.NoMaster();

    /// <param name="change">Says <see cref="UpdateOutcome.NoMaster"/> while the master cannot commit; it is then asked again.</param>
    /// <param name="answer">Null: acknowledged.</param>
    private async Task<RestReply> UpdateAsync(
        RestCall call, Func<ClusterState, UpdateOutcome> change, Func<ClusterState, object>? answer = null) =>
        await UntilAsync(
            call,
            () => model.HasMaster(call.Node) && call.Node.Cluster is { } state && change(state) == UpdateOutcome.Done
                ? RestReply.Of(answer?.Invoke(state) ?? new { acknowledged = true })
                : null,
            call.Time("master_timeout", DefaultTimeout))
        ?? throw RestError.NoMaster();

    private static ClusterState View(ElasticsearchNode node) => node.Cluster
        ?? throw new RestError(503, "cluster_block_exception", "blocked by: [SERVICE_UNAVAILABLE/1/state not recovered / initialized];");

    private object Root(RestCall call) => RestReply.Of(new
    {
        name = call.Node.Name,
        cluster_name = call.Node.Start.ClusterName,
        cluster_uuid = call.Node.Volume.ClusterUuid ?? "_na_",
        version = new
        {
            number = $"{call.Node.Version}",
            build_flavor = "default",
            build_type = "docker",
            build_hash = BuildHash,
            build_date = Iso(TimeSpan.Zero),
            build_snapshot = false,
            lucene_version = $"{call.Node.Version.Major + 1}.0.0",
            minimum_wire_compatibility_version = $"{call.Node.Version.MinimumCompatible}",
            minimum_index_compatibility_version = $"{call.Node.Version.Major - 1}.0.0",
        },
        tagline = "You Know, for Search",
    }) with
    { Pretty = true };

    private long Millis(TimeSpan at) => (world.Epoch + at).ToUnixTimeMilliseconds();

    private string Iso(TimeSpan at) => $"{(world.Epoch + at).UtcDateTime:yyyy-MM-dd'T'HH:mm:ss.fff'Z'}";
}
