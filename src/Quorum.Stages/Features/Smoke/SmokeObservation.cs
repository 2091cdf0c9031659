using System.Net;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Running;
using Quorum.Features.Snapshots;
using Quorum.Features.Snapshots.Choice;
using Quorum.Foundation;
using Quorum.Rollout.Rules;
using ClusterResponses = Quorum.Rollout.Observing.ClusterResponses;

namespace Quorum.Features.Smoke;

/// <summary>The cluster data that the smoke test checks. It is read again each time the smoke test repeats its checks.</summary>
internal sealed record SmokeObservation
{
    /// <summary>The maximum number of unassigned replicas to look up in the allocation explain API, which takes one request each.</summary>
    private const int MaxReplicasExplained = 30;

    public required DateTimeOffset At { get; init; }

    /// <summary>Each node's response to <c>GET /</c>, by address.</summary>
    public required IReadOnlyDictionary<string, Reading<RootInfo>> Roots { get; init; }

    public required Reading<ClusterHealth> Health { get; init; }

    public required Reading<IReadOnlyList<NodeInfo>> Nodes { get; init; }

    public required Reading<IReadOnlyList<NodeStats>> Stats { get; init; }

    public required Reading<string> Master { get; init; }

    public required Reading<Coordination> Coordination { get; init; }

    /// <summary>The cluster settings, including defaults.</summary>
    public required Reading<ClusterSettings> Settings { get; init; }

    public required Reading<IReadOnlyList<ShutdownRecord>> Shutdowns { get; init; }

    public required Reading<IReadOnlyList<ShardCopy>> Shards { get; init; }

    /// <summary>
    /// The names of the searchable snapshot indices, which need no replicas. The set is left empty if every shard has a replica anyway, or
    /// if the index settings cannot be read.
    /// </summary>
    public IReadOnlySet<string> Mounted { get; init; } = new HashSet<string>();

    public required Reading<IReadOnlyList<PendingTask>> PendingTasks { get; init; }

    public required Reading<HealthReport> HealthReport { get; init; }

    public required Reading<IReadOnlyList<SnapshotRepository>> Repositories { get; init; }

    /// <summary>
    /// The recent snapshots in each repository that the cluster writes to. For most snapshots only the summary is read, so their list of
    /// indices is empty.
    /// </summary>
    public required Reading<IReadOnlyList<SnapshotInfo>> Snapshots { get; init; }

    /// <summary>The read error of each repository whose snapshots are missing from <see cref="Snapshots"/>, by repository name.</summary>
    internal IReadOnlyDictionary<string, string> RepositoryErrors { get; init; } = new Dictionary<string, string>();

    /// <summary>The certificates for which the nodes have a private key. Empty if the cluster uses plain HTTP.</summary>
    public required Reading<IReadOnlyList<CertificateInfo>> Certificates { get; init; }

    /// <summary>For each node address, the subjects of the certificates that have no private key, such as trusted CAs.</summary>
    internal IReadOnlyDictionary<string, string[]> TrustedSubjects { get; init; } = new Dictionary<string, string[]>();

    /// <summary>
    /// Maps each node name to its zone, or to an empty string if it has none. If two nodes share a name, the first node is used.
    /// </summary>
    public IReadOnlyDictionary<string, string> Zones =>
        (Nodes.Value ?? []).DistinctBy(node => node.Name).ToDictionary(node => node.Name, node => node.Zone ?? "", StringComparer.Ordinal);

    public List<DisablingSetting> FindDisablingSettings(SmokeExpectation expected) =>
        Settings.Value?.FindDisabling(expected.Slots.Count) ?? [];

    /// <summary>
    /// Queries the cluster for the data that the smoke test checks. If the responses contradict each other, for example about the cluster
    /// UUID, <c>Nodes</c> and <c>Stats</c> contain an error instead of data.
    /// </summary>
    public static async Task<SmokeObservation> ReadAsync(
        ElasticsearchClient client, bool tls, DateTimeOffset now, CancellationToken cancellation)
    {
        for (var tries = 1; ; tries++)
        {
            var (seen, answers) = await ReadOnceAsync(client, tls, now, cancellation);
            // Retry a partial response, because requests to a node that is leaving the cluster fail briefly.
            if ((seen.Nodes.IsPartial || seen.Stats.IsPartial) && tries < ClusterResponses.MaxAttempts) continue;
            if (seen.Nodes.Error is not null || answers.Disagreement is not { } why) return seen;
            if (answers.Master is null || tries == ClusterResponses.MaxAttempts)
                return seen with { Nodes = new Failed(seen.Master.Error ?? why), Stats = new Failed(seen.Master.Error ?? why) };
            await client.TurnToAnotherAsync(cancellation);
        }
    }

    /// <summary>Observes a cluster that has no master by sending only <c>GET /</c> to each node, with a short timeout.</summary>
    internal static async Task<SmokeObservation> WithoutMasterAsync(
        ElasticsearchClient client, string why, DateTimeOffset now, CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(client.ShortTime, client.Clock.Timers());
        using var limitedCancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        var roots = await Task.WhenAll(client.Nodes.Select(async node => KeyValuePair.Create(node.Authority, await RootAsync(node))));
        var failedReading = new Failed(why);
        return new()
        {
            At = now,
            Roots = roots.ToDictionary(),
            Health = failedReading,
            Nodes = failedReading,
            Stats = failedReading,
            Master = failedReading,
            Coordination = failedReading,
            Settings = failedReading,
            Shutdowns = failedReading,
            Shards = failedReading,
            PendingTasks = failedReading,
            HealthReport = failedReading,
            Repositories = failedReading,
            Snapshots = failedReading,
            Certificates = failedReading,
        };

        async Task<Reading<RootInfo>> RootAsync(Uri node)
        {
            try
            {
                return await ReadFromNodeAsync<RootInfo>(client.Only(node).RootAsync(limitedCancellation.Token)!);
            }
            catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
            {
                return new Failed("the request timed out");
            }
        }
    }

    private static async Task<(SmokeObservation Seen, ClusterResponses Answers)> ReadOnceAsync(
        ElasticsearchClient client, bool tls, DateTimeOffset now, CancellationToken cancellation)
    {
        List<int> nodeCounts = [];
        // Send all requests concurrently, because each takes a second or two through the bastion.
        var roots = client.Nodes.Select(async node =>
            (node.Authority, Root: await ReadFromNodeAsync(client.Only(node).RootAsync(cancellation)!)));
        var rootsRead = Task.WhenAll(roots);
        var health = TryAsync(client.HealthAsync(cancellation)!);
        var nodes = TryAsync(NodesAsync()!);
        var stats = TryAsync(client.StatsAsync(cancellation)!);
        var master = TryAsync(client.MasterAsync(cancellation));
        var coordination = TryAsync(client.CoordinationAsync(cancellation)!);
        var settings = TryAsync(client.SettingsAsync(cancellation)!);
        var shutdowns = TryAsync(client.ShutdownsAsync(cancellation));
        var shards = TryAsync(ShardsAsync(client, cancellation)!);
        var pending = TryAsync(client.OldestPendingTaskAsync(cancellation)!);
        var report = TryAsync(client.HealthReportAsync(cancellation));
        var repositories = TryAsync(client.RepositoriesAsync(cancellation)!);
        var repositoryErrors = new Dictionary<string, string>();
        var snapshots = TryAsync(SnapshotsAsync(client, repositoryErrors, cancellation)!);
        var trustedSubjects = new Dictionary<string, string[]>();
        var certificates = ReadFromNodeAsync(CertificatesAsync(client, tls, trustedSubjects, cancellation));
        var seen = new SmokeObservation
        {
            At = now,
            Roots = (await rootsRead).ToDictionary(each => each.Authority, each => each.Root, StringComparer.Ordinal),
            Health = await health,
            Nodes = await nodes,
            Stats = await stats,
            Master = await master,
            Coordination = await coordination,
            Settings = await settings,
            Shutdowns = await shutdowns,
            Shards = await shards,
            Mounted = await MountedAsync(client, (await shards).Value ?? [], cancellation),
            PendingTasks = await pending,
            HealthReport = await report,
            Repositories = await repositories,
            Snapshots = await snapshots,
            RepositoryErrors = repositoryErrors,
            Certificates = await certificates,
            TrustedSubjects = trustedSubjects,
        };
        if (seen.Settings.Value is { } clusterSettings)
            seen = seen with { Settings = clusterSettings.ForNode(seen.Nodes.Value ?? [], seen.Master.Value) };
        if (seen.Health.Value is { } clusterHealth) nodeCounts.Add(clusterHealth.NumberOfNodes);
        string[] names = [.. (seen.Nodes.Value ?? []).Select(node => node.Name)];
        return (seen, new([seen.Coordination.Value?.ClusterUuid, client.MembersCluster], seen.Master.Value, names, nodeCounts));

        async Task<IReadOnlyList<NodeInfo>> NodesAsync()
        {
            var list = await client.NodeListAsync(cancellation);
            nodeCounts.Add(list.Total);
            return list.Nodes;
        }
    }

    /// <summary>
    /// Awaits a request to one node, and returns a 401 response as that node's error instead of throwing. A node that has not joined the
    /// cluster cannot read the security index, so it rejects even a correct password.
    /// </summary>
    private static async Task<Reading<T>> ReadFromNodeAsync<T>(Task<T?> read) where T : class
    {
        try
        {
            return await TryAsync(read);
        }
        catch (ElasticsearchException refusal)
        {
            return new(null, refusal.Message) { IsRefused = true };
        }
    }

    private static async Task<Reading<T>> TryAsync<T>(Task<T?> read) where T : class
    {
        try
        {
            return new(await read, NotRead: "this Elasticsearch does not have the feature that the check needs");
        }
        // Let a 401 propagate, because a wrong password is not a problem of the cluster's health.
        catch (ElasticsearchException e) when (e.Status != HttpStatusCode.Unauthorized)
        {
            return new(null, e.Message) { IsPartial = e.Type == ElasticsearchException.TypePartial };
        }
    }

    /// <summary>
    /// Lists the shard copies and marks new replicas that are only queued behind other recoveries. This needs the allocation explain API,
    /// because the listing shows both queued and unallocatable replicas as unassigned.
    /// </summary>
    private static async Task<IReadOnlyList<ShardCopy>> ShardsAsync(ElasticsearchClient client, CancellationToken cancellation)
    {
        var copies = await client.ShardsAsync(cancellation);
        var waiting = copies.Where(copy => copy is { Primary: false, State: ShardState.Unassigned, IsNew: true });
        var queued = new HashSet<string>();
        foreach (var copy in waiting.DistinctBy(copy => copy.ShardName))
        {
            // To limit the number of allocation explain requests, check only a sample of the unassigned replicas. If all of those are just
            // waiting for their turn to recover, assume that the others are too.
            if (queued.Count < MaxReplicasExplained && !await IsQueuedAsync(client, copy, cancellation)) break;

            queued.Add(copy.ShardName);
        }

        return queued.Count == 0 ? copies : [.. copies.Select(copy => copy with { IsQueued = queued.Contains(copy.ShardName) })];
    }

    private static async Task<bool> IsQueuedAsync(ElasticsearchClient client, ShardCopy replica, CancellationToken cancellation)
    {
        try
        {
            return await client.IsReplicaThrottledAsync(replica.Index, replica.Shard, cancellation);
        }
        catch (ElasticsearchException)
        {
            // The allocation explain request fails if the index was just deleted. Report the replica as unassigned for now: the smoke test
            // will retry with a fresh list of shards.
            return false;
        }
    }

    private static async Task<HashSet<string>> MountedAsync(
        ElasticsearchClient client, IReadOnlyList<ShardCopy> copies, CancellationToken cancellation)
    {
        if (copies.CountBy(copy => copy.ShardName).All(shard => shard.Value > 1)) return [];
        var indices = await TryAsync(client.IndexSettingsAsync(cancellation)!);
        return [.. (indices.Value ?? []).Where(index => index.IsMounted).Select(index => index.Name)];
    }

    /// <param name="repositoryErrors">Receives the entries for <see cref="RepositoryErrors"/>.</param>
    private static async Task<IReadOnlyList<SnapshotInfo>> SnapshotsAsync(
        ElasticsearchClient client, Dictionary<string, string> repositoryErrors, CancellationToken cancellation)
    {
        // Request the snapshots of Quorum's repository without waiting to learn whether it exists. This saves a round trip, because
        // concurrent requests share one SSM RunCommand on the bastion.
        var defaultRepoRead = RecentAsync(RepositoryGoal.DefaultName);
        var all = new List<SnapshotInfo>();

        // Skip read-only repositories, which belong to other clusters.
        var repositories = await client.RepositoriesAsync(cancellation);
        foreach (var repository in repositories.Where(each => each.Settings.GetValueOrDefault("readonly") != "true"))
        {
            var recent = await (repository.Name == RepositoryGoal.DefaultName ? defaultRepoRead : RecentAsync(repository.Name));
            all.AddRange(recent.Value ?? []);
            if (recent.Error is { } why) repositoryErrors[repository.Name] = why;
        }

        return all;

        Task<Reading<List<SnapshotInfo>>> RecentAsync(string name) => TryAsync(FullSnapshots.ReadRecentAsync(client, name, cancellation)!);
    }

    /// <param name="trustedSubjects">Receives the entries for <see cref="TrustedSubjects"/>.</param>
    private static async Task<IReadOnlyList<CertificateInfo>?> CertificatesAsync(
        ElasticsearchClient client, bool tls, Dictionary<string, string[]> trustedSubjects, CancellationToken cancellation)
    {
        if (!tls) return [];
        var all = new List<CertificateInfo>();
        foreach (var (node, read) in client.Nodes.Select(node => (node, client.Only(node).CertificatesAsync(cancellation))).ToList())
        {
            if (await read is not { } certificates) return null;
            trustedSubjects[node.Authority] = [.. certificates.Where(each => !each.HasPrivateKey).Select(each => each.SubjectDn)];
            all.AddRange(
                from certificate in certificates
                where certificate.HasPrivateKey
                select certificate with { Path = $"{node.Authority} {certificate.Path}" });
        }
        return all;
    }
}
