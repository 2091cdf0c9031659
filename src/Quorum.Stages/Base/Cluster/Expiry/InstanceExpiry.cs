using Quorum.Base.Clients.Aws;
using Quorum.Foundation;

namespace Quorum.Base.Cluster.Expiry;

/// <summary>Converts an EC2 scheduled event into an item of the expiry list.</summary>
internal static class InstanceExpiry
{
    /// <summary>
    /// Converts a scheduled EC2 event to an expiry warning. The warning is shown at once, because EC2 gives only days or weeks of notice.
    /// </summary>
    public static ExpiringItem Of(ScheduledEvent scheduled)
    {
        var what = $"the instance {scheduled.InstanceId} of {scheduled.Slot ?? "the bastion"}";
        return new("instance", what, scheduled.At, Advice.RefreshInstances)
        {
            Verb = ("has a maintenance event", "had a maintenance event"),
            Why = $"EC2 has scheduled {scheduled.Code}",
        };
    }
}
