using Quorum.Base.Clients.Aws;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Base.Cluster.Records;

/// <summary>Another run that holds the cluster's lock.</summary>
internal sealed class OtherRun(StageContext context)
{
    /// <summary>
    /// How long to wait for another run to release the cluster lock. The nightly CI job times out after 30 minutes, and needs time to
    /// report its result after this wait.
    /// </summary>
    public static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(15);

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(5);

    /// <returns>The lock holder's name, or null if no other run holds the lock or the lock cannot be read.</returns>
    public async Task<string?> HolderAsync(CancellationToken cancellation)
    {
        if (context.Lock.IsHeld || await context.IsLocalCloudDownAsync(cancellation)) return null;

        return await AwsFailures.OrElse(_ => null, () => context.Store.HolderAsync(context.Clock.Now, cancellation));
    }

    public ValueTask<bool> AwaitEndAsync(string holder, TimeSpan limit, CancellationToken cancellation)
    {
        var wait = new Wait($"{holder} to finish changing the cluster", limit, PollInterval, context.Clock);
        return wait.UntilAsync(async () => await HolderAsync(cancellation) is null, cancellation);
    }
}
