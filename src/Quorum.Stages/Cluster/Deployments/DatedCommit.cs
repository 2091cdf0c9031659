using Quorum.Clients.Git;

namespace Quorum.Cluster.Deployments;

/// <summary>A commit with its time, so that a clone which lacks it can still tell whether it is the newer one.</summary>
/// <param name="Time">The committer's time in seconds since 1970. Earlier releases did not note it.</param>
internal sealed record DatedCommit(string Id, long? Time)
{
    /// <summary>The history decides. Only a clone that lacks this commit goes by the times of the two.</summary>
    public bool IsNewerThan(Checkout checkout)
    {
        var head = checkout.Head();
        if (head is null || checkout.Contains(Id)) return false;

        return checkout.TimeOf(Id) is null ? checkout.TimeOf(head) < Time : checkout.LeadsTo(Id);
    }

    public override string ToString() => Checkout.Short(Id);
}
