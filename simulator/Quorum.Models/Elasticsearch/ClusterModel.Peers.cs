namespace Quorum.Models.Elasticsearch;

// Who finds whom. Only master-eligible nodes answer a node that looks for its cluster.
public sealed partial class ClusterModel
{
    /// <summary>Whether the node learns of this master-eligible one, by itself or from peer to peer.</summary>
    private bool Finds(ElasticsearchNode node, ElasticsearchNode wanted)
    {
        if (Probes(node, wanted)) return true;
        List<ElasticsearchNode> found = [node];
        for (var i = 0; i < found.Count; i++)
            foreach (var peer in _nodes)
            {
                if (!peer.Roles.IsMasterEligible() || peer.Start.ClusterName != node.Start.ClusterName) continue;
                if (!Reach(node, peer) || found.Contains(peer) || !TellsOf(found[i], peer)) continue;
                if (peer == wanted) return true;
                found.Add(peer);
            }
        return false;
    }

    // A member names its master. Any other node names those that it probes, and those that probe it.
    private static bool TellsOf(ElasticsearchNode node, ElasticsearchNode peer) => node.Joined
        ? node.Cluster!.Master == peer
        : Probes(node, peer) || (node.Roles.IsMasterEligible() && !peer.Joined && Probes(peer, node));

    private static bool Probes(ElasticsearchNode from, ElasticsearchNode to)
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
