namespace Quorum.Models.Elasticsearch;

// Peer discovery. Only master-eligible nodes respond to a node that is searching for its cluster.
internal sealed partial class ClusterModel
{
    /// <summary>Returns whether a node discovers the given master-eligible node, either directly or through its peers.</summary>
    private bool CanDiscover(ElasticsearchNode node, ElasticsearchNode target)
    {
        if (CanProbe(node, target)) return true;
        List<ElasticsearchNode> found = [node];
        for (var i = 0; i < found.Count; i++)
            foreach (var peer in _nodes)
            {
                if (!peer.Roles.IsMasterEligible() || peer.Start.ClusterName != node.Start.ClusterName) continue;
                if (!Reach(node, peer) || found.Contains(peer) || !ReportsPeer(found[i], peer)) continue;
                if (peer == target) return true;
                found.Add(peer);
            }
        return false;
    }

    // A node that has joined a cluster reports only its master. Any other node reports the peers that it probes or is probed by.
    private static bool ReportsPeer(ElasticsearchNode node, ElasticsearchNode peer) => node.Joined
        ? node.Cluster!.Master == peer
        : CanProbe(node, peer) || (node.Roles.IsMasterEligible() && !peer.Joined && CanProbe(peer, node));

    private static bool CanProbe(ElasticsearchNode from, ElasticsearchNode to)
    {
        // The handshake fails between clusters of different names.
        if (from.Start.ClusterName != to.Start.ClusterName) return false;
        if (Contains(from.KnownMasters, to.Address)) return true;
        foreach (var seed in from.Start.SeedHosts) if (Matches(seed, to)) return true;
        return false;
    }

    private static bool Matches(string seed, ElasticsearchNode node) =>
        seed == node.Address || seed == node.Name ||
        seed.Length > node.Address.Length && seed[node.Address.Length] == ':' && seed.StartsWith(node.Address, StringComparison.Ordinal) ||
        seed.Length > node.Name.Length && (seed[node.Name.Length] is '.' or ':') && seed.StartsWith(node.Name, StringComparison.Ordinal);
}
