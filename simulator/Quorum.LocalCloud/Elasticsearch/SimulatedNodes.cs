using System.Text.Json.Nodes;
using Quorum.LocalCloud.Ecs;
using Quorum.LocalCloud.Elasticsearch.Security;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Iam;
using Quorum.LocalCloud.Logs;
using Quorum.LocalCloud.Resources;
using Quorum.Models.Ecs;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>
/// Runs Elasticsearch tasks as nodes of the model: each with an HTTP listener while its port is open, its data on the
/// slot's volume folder. All calls happen under the world's lock.
/// </summary>
internal sealed class SimulatedNodes : ITaskRuntime, IAsyncDisposable
{
    private readonly World _world;
    private const int Killed = 137;

    private readonly Dictionary<string, Run> _runs = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Volume> _volumes = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _starts = new(StringComparer.Ordinal);
    private readonly VolumeStore _store;
    private readonly NodeSecurities _securities = new();
    private readonly Rest _rest;
    private readonly NodeListeners _listeners;

    /// <inheritdoc cref="Rest.Writes"/>
    internal IReadOnlyDictionary<string, int> Writes => _rest.Writes;

    /// <inheritdoc cref="Rest.MostSnapshotsRead"/>
    internal int MostSnapshotsRead { get => _rest.MostSnapshotsRead; set => _rest.MostSnapshotsRead = value; }

    /// <summary>Buckets of other regions and accounts, for an <c>s3</c> repository. They last as long as this process.</summary>
    internal List<ExternalBucket> OtherBuckets { get; } = [];

    internal IReadOnlyList<Route> Routes => _rest.Routes;

    public SimulatedNodes(World world, ElasticsearchOptions options)
    {
        _world = world;
        Model = new ClusterModel(world.Queue, world.Random, options);
        _store = new VolumeStore(Model);
        var files = new SnapshotFiles(node => Find(node)?.Launch, BucketOf, () => world.UtcNow);
        _rest = new Rest(world, Model, _securities, files);
        var schedule = new SlmSchedule(world, Model, files);
        Model.MetadataChanged += schedule.Arm;
        Model.MetadataChanged += new LifecycleRunner(world, Model, _rest).SchedulePolls;
        Model.ShardSnapshotFailed += files.NoteFailure;
        Model.FinishSnapshot = files.Finish;
        _listeners = new NodeListeners(world, _rest, _securities, Model.FailNode);
        Model.Changed += _rest.Wake;
        Model.HttpOpened += OnHttpOpened;
        Model.NodeEnded += OnEnded;
    }

    public ClusterModel Model { get; }

    /// <summary>The node of a slot's running task, for fault injection; null when none runs.</summary>
    public ElasticsearchNode? Node(string slot) =>
        _world.Do(() => _runs.Values.FirstOrDefault(r => r.Launch.Slot == slot && r.Node.Process != NodeProcess.Ended)?.Node);

    /// <summary>The node that runs on an instance, or null. Clusters share the names of slots, but not their addresses.</summary>
    internal ElasticsearchNode? NodeAt(string address) =>
        _runs.Values.FirstOrDefault(run => run.Launch.Address == address && run.Node.Process != NodeProcess.Ended)?.Node;

    /// <summary>Makes the index of users and roles, without a replica, so that a drill can lose it. No user may do that.</summary>
    internal void MakeSecurityIndex() => _world.Do(() =>
    {
        var master = _runs.Values.Select(run => run.Node).FirstOrDefault(node => node.IsMaster);
        if (master?.Cluster?.Index(SecurityDocuments.Index) is not null) return;

        if (master is null || Model.CreateIndex(master, SecurityDocuments.Index, 1, 0, new Dictionary<string, string>()) is null)
            throw new RefusedException("The security index cannot be created, because the simulated cluster has no master.");
    });

    /// <summary>The node's readiness port is this one, and open: it has a master, and nobody has announced its end.</summary>
    internal bool IsReady(string address, int port) => _world.Do(() =>
        NodeAt(address) is { Joined: true, Paused: false, Cluster: { Master: not null } cluster } node
        && node.Start.Settings.GetValueOrDefault("readiness.port") == $"{port}"
        && !cluster.Shutdowns.ContainsKey(node.Id)
        && !HasLostFileSettings(cluster.Master));

    /// <summary>
    /// These versions forget in a restore of the global state that there are no file-based settings, and wait for them until another
    /// master is elected. A master that has such a file reads it again.
    /// </summary>
    private bool HasLostFileSettings(ElasticsearchNode master) =>
        master == _rest.LastGlobalRestoreMaster
        && ((master.Version >= new ElasticsearchVersion(8, 14, 0) && master.Version < new ElasticsearchVersion(8, 19, 8))
            || (master.Version.Major == 9 && master.Version < new ElasticsearchVersion(9, 2, 2)))
        && Find(master)?.Launch.Environment.ContainsKey("QUORUM_FILE_SETTINGS") != true;

    public void Start(TaskLaunch launch, ITaskEvents events)
    {
        _world.Do(() =>
        {
            if (launch.EntryPoint.Count > 0)
            {
                RunProgram(launch, events);
                return;
            }
            if (FailsAtOnce(launch, events)) return;

            Volume volume;
            try
            {
                if (!_volumes.TryGetValue(launch.VolumeId, out volume!) || _store.WasReplaced(volume))
                    _volumes[launch.VolumeId] = volume = _store.Open(launch.VolumeId, launch.VolumePath);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or System.Text.Json.JsonException)
            {
                events.StartFailed(launch.TaskArn, $"CannotStartContainerError: volume {launch.VolumeId} cannot be used: {e.Message}");
                return;
            }
            if (_world.Find<Inventory>()?.Volumes.Find(each => each.Id == launch.VolumeId) is { } made) GrowFileSystem(made);
            var start = NodeSettings.Read(launch, volume.IsEmpty);
            var security = NodeSecurity.Read(launch, out var wrong);
            if (wrong is not null) start = start with { ConfigurationError = start.ConfigurationError ?? wrong };
            if (security is not null)
                start = start with { Transport = security.TransportSince(_world.UtcNow), Settings = security.Over(start.Settings) };
            var node = Model.StartNode(start, volume);
            if (security is not null) _securities.Add(node, security);
            _runs[launch.TaskArn] = new Run(launch, events, node);
            _starts[launch.Address] = _starts.GetValueOrDefault(launch.Address) + 1;
            Log(
                launch,
                $"version[{start.Version}], node name [{start.Name}], cluster name [{start.ClusterName}], roles "
                    + $"[{string.Join(",", start.Roles.Names())}]");
            _world.Queue.After(TimeSpan.Zero, () => { if (node.Process != NodeProcess.Ended) events.Running(launch.TaskArn); });
        });
    }

    public void Stop(string taskArn, TimeSpan stopTimeout) => _world.Do(() =>
    {
        if (!_runs.TryGetValue(taskArn, out var run)) return;
        Log(run.Launch, "received SIGTERM: stopping");
        Model.StopNode(run.Node);
        _listeners.Close(run.Node);
        _world.Queue.After(stopTimeout, () => Model.KillNode(run.Node));
    });

    /// <summary>Tasks that were started at the address since this was last asked.</summary>
    internal int CountStarts(string address)
    {
        _starts.Remove(address, out var count);
        return count;
    }

    /// <summary>Logs it when a node begins or ends its search for a master. A real node repeats its warning every ten seconds.</summary>
    internal void LogDiscovery(string address)
    {
        if (NodeAt(address) is not { HttpOpen: true, Paused: false } node || Find(node) is not { } run) return;
        var master = Model.Nodes.FirstOrDefault(each => each.IsMaster && each.Start.ClusterName == node.Start.ClusterName);
        var (own, other) = (node.Volume.ClusterUuid, master?.Cluster?.Uuid);
        var trouble = Model.HasMaster(node) ? null
            : own is null ? "master not discovered yet, this node has not previously joined a bootstrapped cluster"
            : other is null || other == own ? "master not discovered or elected yet"
            : $"master not discovered yet; this node previously joined a cluster with UUID [{own}] and is refused by [{other}]";
        if (trouble == run.Trouble) return;
        run.Trouble = trouble;
        Log(run.Launch, trouble ?? $"master node changed {{previous [], current [{{{node.Cluster?.Master?.Name}}}]}}");
    }

    /// <summary>Null without a certificate.</summary>
    internal DateTimeOffset? CertificateEnds(ElasticsearchNode node) =>
        _securities.Find(node)?.Files.Min(file => file.Certificate.NotAfter);

    /// <summary>Gives the file system the size of its volume.</summary>
    internal void GrowFileSystem(InventoryVolume made)
    {
        if (_volumes.TryGetValue(made.Id, out var volume) && volume.TotalBytes != (long)made.SizeGiB << 30)
            Model.SetDisk(volume, (long)made.SizeGiB << 30, volume.OtherBytes);
    }

    public void Kill(string taskArn) => _world.Do(() => { if (_runs.TryGetValue(taskArn, out var run)) Model.KillNode(run.Node); });

    public async ValueTask DisposeAsync()
    {
        await _listeners.DisposeAsync();
        _world.Do(_store.Dispose);
    }

    private void OnHttpOpened(ElasticsearchNode node)
    {
        _listeners.Open(node);
        if (Find(node) is not { } run) return;
        Log(run.Launch, $"started {{{node.Name}}}{{{node.Id}}}{{{node.EphemeralId}}}{{{node.Address}:9300}}");
        _world.Queue.After(TimeSpan.Zero, () => { if (node.HttpOpen) run.Events.Health(run.Launch.TaskArn, true); });
    }

    private void OnEnded(ElasticsearchNode node)
    {
        _listeners.Close(node);
        _securities.Remove(node);
        if (Find(node) is not { } run) return;
        _runs.Remove(run.Launch.TaskArn);
        var why = node.ExitMessage;
        Log(run.Launch, why is null ? $"ended with {node.ExitCode}" : $"fatal exception while booting Elasticsearch: {why}");
        if (why is not null) _world.Log.Write($"node {node.Name}: exit {node.ExitCode}: {why}");
        // As on ECS, the cause is in the log only.
        _world.Queue.After(TimeSpan.Zero, () =>
            run.Events.Exited(run.Launch.TaskArn, node.ExitCode ?? ClusterModel.ExitStartError, null));
    }

    /// <summary>Ends a task whose volume is impaired, or that has too little memory.</summary>
    private bool FailsAtOnce(TaskLaunch launch, ITaskEvents events)
    {
        var troubles = _world.Find<Ec2.InjectedEc2Faults>();
        var isImpaired = HasImpairedVolume(launch);
        if (!isImpaired && !(launch.MemoryMiB < troubles?.NeededMemory.GetValueOrDefault(launch.Slot))) return false;

        _world.Queue.After(TimeSpan.Zero, () =>
        {
            events.Running(launch.TaskArn);
            if (isImpaired) events.Exited(launch.TaskArn, ClusterModel.ExitStartError, null);
            else events.Exited(launch.TaskArn, Killed, "OutOfMemoryError: Container killed due to memory usage");
        });
        return true;
    }

    private bool HasImpairedVolume(TaskLaunch launch) =>
        _world.Find<Ec2.InjectedEc2Faults>()?.ImpairedResources.Contains(launch.VolumeId) == true;

    // Instead of the image's own entry point. Only programs whose effect is known without running them.
    private void RunProgram(TaskLaunch launch, ITaskEvents events) => _world.Queue.After(TimeSpan.Zero, () =>
    {
        if (launch.EntryPoint is not ["/bin/true"] && !WipeTask.Matches(launch))
        {
            events.StartFailed(
                launch.TaskArn,
                $"CannotStartContainerError: simulated nodes run Elasticsearch and /bin/true, not {string.Join(' ', launch.EntryPoint)}");
            return;
        }
        events.Running(launch.TaskArn);
        var canLockVolume = NodeAt(launch.Address) is null && !HasImpairedVolume(launch);
        events.Exited(launch.TaskArn, WipeTask.Matches(launch) ? WipeTask.Run(launch, canLockVolume, _world.UtcNow) : 0, null);
    });

    // What the awslogs driver would deliver: a line per start, end and failure of a node.
    private void Log(TaskLaunch launch, string text)
    {
        if (launch.Log is { } log) _world.Find<LogStore>()?.Append(log.Group, log.Stream, [(_world.UtcNow.ToUnixTimeMilliseconds(), text)]);
    }

    private string? BucketOf(TaskLaunch launch, SnapshotRepository repository)
    {
        var (bucket, folder) = (repository.Settings["bucket"], repository.Settings.GetValueOrDefault("base_path", ""));
        var definition = _world.Find<EcsStore>()?.Model.FindTaskDefinition($"{launch.Family}:{launch.Revision}");
        var named = JsonNode.Parse(definition?.Spec.Document ?? "{}")?["taskRoleArn"];
        if (_world.Find<RoleStore>()?.Find($"{named}") is not { } role) return null;
        var arn = $"arn:aws:s3:::{bucket}";
        var objects = folder == "" ? $"{arn}/x" : $"{arn}/{folder}/x";
        var other = OtherBuckets.Find(each => each.Name == bucket);
        var version = _runs.Values.First(run => run.Launch == launch).Node.Version;
        if (other?.IsAccessible(role, repository, version, _world.Region!) == false) return null;

        var may = new[] { ("s3:ListBucket", arn), ("s3:GetObject", objects), ("s3:PutObject", objects), ("s3:DeleteObject", objects) }
            .Where(right => !repository.IsReadOnly() || right.Item1 is "s3:ListBucket" or "s3:GetObject")
            .All(right => other?.Allows(role, right.Item1, right.Item2)
                ?? role.May(right.Item1, right.Item2, new Dictionary<string, string>()) == Ruling.Allowed);
        return may ? Path.Combine(_world.Folder, World.Buckets, bucket, Uri.EscapeDataString(folder).Replace(".", "%2E")) : null;
    }

    private Run? Find(ElasticsearchNode node) => _runs.Values.FirstOrDefault(run => run.Node == node);

    private sealed record Run(TaskLaunch Launch, ITaskEvents Events, ElasticsearchNode Node)
    {
        public string? Trouble { get; set; }
    }
}
