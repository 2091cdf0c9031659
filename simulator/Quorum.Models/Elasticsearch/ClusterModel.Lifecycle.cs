namespace Quorum.Models.Elasticsearch;

internal sealed partial class ClusterModel
{
    public const int ExitGraceful = 143, ExitKilled = 137, ExitStartError = 1;

    /// <summary>Starts a process. What is wrong with it shows after the start-up time as its exit code and message.</summary>
    public ElasticsearchNode StartNode(NodeStart start, Volume volume)
    {
        var node = new ElasticsearchNode(start, volume, NewId(), Now);
        _nodes.Add(node);
        After(Options.StartupMin, Options.StartupMax, () => Open(node));
        Touch();
        return node;
    }

    /// <summary>SIGTERM: connections close at once (peers see a reset), the process ends after the flush with 143.</summary>
    public void StopNode(ElasticsearchNode node)
    {
        if (node.Process is NodeProcess.Stopping or NodeProcess.Ended) return;
        if (node.Paused) return; // a stalled process does not handle signals until it goes on
        var was = node.Process;
        node.Process = NodeProcess.Stopping;
        node.HttpOpen = false;
        if (was == NodeProcess.Running) Disconnected(node, Options.ResetDetection);
        After(Options.StopMin, Options.StopMax, () => End(node, ExitGraceful, null));
        Touch();
    }

    /// <summary>
    /// SIGKILL, or with <paramref name="silent"/> the machine under it is gone: nobody sends a reset and peers notice after 30 s.
    /// </summary>
    public void KillNode(ElasticsearchNode node, bool silent = false)
    {
        if (node.Process == NodeProcess.Ended) return;
        var was = node.Process;
        End(node, ExitKilled, null);
        if (was == NodeProcess.Running) Disconnected(node, silent ? Options.SilenceDetection : Options.ResetDetection);
    }

    /// <summary>The process ends by itself, with a fatal error.</summary>
    public void FailNode(ElasticsearchNode node, string message)
    {
        var was = node.Process;
        End(node, ExitStartError, message);
        if (was == NodeProcess.Running) Disconnected(node, Options.ResetDetection);
    }

    /// <summary>Stalls the process (SIGSTOP, a stuck disk) or lets it go on; peers notice a stall after 30 s.</summary>
    public void PauseNode(ElasticsearchNode node, bool paused)
    {
        if (node.Paused == paused || node.Process == NodeProcess.Ended) return;
        node.Paused = paused;
        ConnectivityChanged();
    }

    /// <summary>
    /// Cuts the network into sides: nodes named in <paramref name="side"/> reach each other and nobody else. Packets are lost silently.
    /// </summary>
    public void Partition(IReadOnlyCollection<ElasticsearchNode> side)
    {
        foreach (var node in _nodes) node.Side = side.Contains(node) ? 1 : 0;
        ConnectivityChanged();
    }

    public void Heal() => Partition([]);

    private void Open(ElasticsearchNode node)
    {
        if (node.Process != NodeProcess.Starting) return;
        var volume = node.Volume;
        if (node.Start.ConfigurationError is { } error) { End(node, ExitStartError, error); return; }
        if (volume.LockedBy is { } holder && holder != node)
        {
            End(
                node,
                ExitStartError,
                "failed to obtain node locks, tried [/usr/share/elasticsearch/data]; maybe these locations are not writable or multiple "
                    + $"nodes were started on the same data path? (held by {holder.Name})"
            );
            return;
        }
        if ((RefusedRoles(node) ?? RefusedData(volume, node.Version)) is { } refused) { End(node, ExitStartError, refused); return; }
        volume.LockedBy = node;
        volume.NodeId ??= NewId();
        volume.LastVersion = node.Version;
        node.Process = NodeProcess.Running;
        VolumeOpened?.Invoke(volume);
        ScheduleDiscovery();
        if (Unconfigured(node)) _queue.After(Options.UnconfiguredBootstrap, ScheduleDiscovery);
        var patience = TimeValue.Parse(node.Start.Settings.GetValueOrDefault("discovery.initial_state_timeout"));
        _queue.After(patience >= TimeSpan.Zero ? patience.Value : Options.InitialStateTimeout, () => OpenHttp(node));
        Touch();
    }

    // An index's metadata lies beside its shards and goes with the last of them. What a master keeps is not in the way.
    private static string? RefusedRoles(ElasticsearchNode node)
    {
        if (node.Serves(NodeRoles.VotingOnly) && !node.Roles.IsMasterEligible()) return "voting-only node must be master-eligible";
        if (node.Roles.HoldsData() || node.Volume.Copies.FirstOrDefault() is not { } copy) return null;
        var folder = $"/usr/share/elasticsearch/data/indices/{copy.IndexUuid}";
        var what = node.Roles.IsMasterEligible()
            ? $"data role but has shard data: [{folder}/{copy.Shard}]"
            : $"data and master roles but has index metadata: [{folder}/_state]";
        return $"node does not have the {what}. Use 'elasticsearch-node repurpose' tool to clean up";
    }

    /// <summary>Why a server of this version does not start on this data, in Elasticsearch's words; the data stays as it was.</summary>
    private string? RefusedData(Volume volume, ElasticsearchVersion version)
    {
        if (volume.LastVersion is not { } last) return null;
        if (version < last) return $"cannot downgrade a node from version [{last}] to version [{version}]";
        if (last < version.MinimumCompatible)
        {
            return $"cannot upgrade a node from version [{last}] directly to version [{version}], upgrade to version "
                + $"[{version.MinimumCompatible}] first.";
        }
        if (_clusters.Find(cluster => cluster.Uuid == volume.ClusterUuid) is not { } state) return null;
        if (state.Shutdowns.Count > 0 && last.HasNewShutdownField && !version.HasNewShutdownField)
            return "[node_shutdown_info] unknown field [shutdown_started_millis] did you mean [shutdown_startedmillis]";
        return state.Indices.Find(index => !index.IsCompatibleWith(version)) is not { } old
            ? null
            : version.Major >= 9 && old.CreatedMajor == version.Major - 2
            ? $"The index [{old.Name}/{old.Uuid}] created in version [{old.CreatedMajor}.x] must be marked as read-only using the setting "
                + $"[{IndexState.WriteBlockSetting}] set to [true] before upgrading to {version}."
            : $"Cannot start this node because it holds metadata for indices with version [{old.CreatedMajor}.x] with which this node of "
                + $"version [{version}] is incompatible. Revert this node to version [{last}] and delete any indices with versions earlier "
                + $"than [{version.Major - 1}.0.0] before upgrading to version [{version}].";
    }

    /// <summary>The volume has got its node id and version.</summary>
    public event Action<Volume>? VolumeOpened;

    private void OpenHttp(ElasticsearchNode node)
    {
        if (node.HttpOpen || node.Process != NodeProcess.Running) return;
        node.HttpOpen = true;
        HttpOpened?.Invoke(node);
        Touch();
    }

    private void End(ElasticsearchNode node, int exitCode, string? message)
    {
        if (node.Process == NodeProcess.Ended) return;
        // Its volume may be gone in a moment, and with it the only copy that the saved state knows.
        if (node.Cluster is { Unsaved.Count: > 0 } state) Save(state);
        node.Process = NodeProcess.Ended;
        node.HttpOpen = false;
        node.ExitCode = exitCode;
        node.ExitMessage = message;
        if (node.Volume.LockedBy == node) node.Volume.LockedBy = null;
        _nodes.Remove(node);
        NodeEnded?.Invoke(node);
        Touch();
    }

    private void Disconnected(ElasticsearchNode node, TimeSpan noticedAfter)
    {
        if (!node.Joined) return;
        _queue.After(noticedAfter, () => Left(node));
    }

    private int _connectivity;

    private void ConnectivityChanged()
    {
        var epoch = ++_connectivity;
        ScheduleDiscovery();
        _queue.After(Options.SilenceDetection, () => { if (epoch == _connectivity) NoticeSilence(); });
        Touch();
    }

    /// <summary>After 30 s each side gives up on the other: the master on its followers, followers on their master.</summary>
    private void NoticeSilence()
    {
        foreach (var state in _clusters)
        {
            if (state.Master is not { } master) continue;
            if (!CanCommit(state)) { StepDown(state); continue; }
            List<ElasticsearchNode>? gone = null;
            foreach (var node in state.Nodes) if (!Reach(master, node)) (gone ??= []).Add(node);
            if (gone is null) continue;
            foreach (var node in gone) node.Joined = false;
            RemoveNodes(state, gone);
        }
        ScheduleDiscovery();
    }
}
