using Quorum.Base.Clients.Git;

namespace Quorum.Base.Cluster.Deployments;

/// <summary>A commit id and its time. The time lets a clone that lacks the commit decide whether it is newer than HEAD.</summary>
/// <param name="Time">The commit time in epoch seconds. Earlier Quorum releases did not record it.</param>
internal sealed record DatedCommit(string Id, long? Time)
{
    /// <summary>
    /// Returns whether this commit descends from HEAD. If the clone lacks this commit, compares the commit times instead.
    /// </summary>
    public bool IsNewerThan(Checkout checkout)
    {
        var head = checkout.Head();
        if (head is null || checkout.HeadContains(Id)) return false;

        return checkout.TimeOf(Id) is null ? checkout.TimeOf(head) < Time : checkout.IsHeadAncestorOf(Id);
    }

    public override string ToString() => Checkout.ShortId(Id);
}
