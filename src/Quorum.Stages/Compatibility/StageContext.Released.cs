using Quorum.Cluster;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Stack;
using Quorum.Verification;

namespace Quorum.Pipeline;

// Public members from earlier Quorum releases, kept so that teams' builds still compile. Do not call them from the rest of this class: they
// forward to code that itself depends on the class.
public sealed partial class StageContext
{
    public UpgradeCheck Upgrade => this.VersionCheck;

    /// <summary>Checks which account the credentials belong to, once per run, before anything on AWS is changed.</summary>
    /// <returns>An entry about the account for the stage's outcome.</returns>
    /// <exception cref="StageException">The credentials belong to a different account than the settings specify.</exception>
    public Task<KeyValuePair<string, string>> RequireAccountAsync(
        IProgress<StageProgress> progress,
        CancellationToken cancellation) =>
        this.CheckAccountAsync(progress, cancellation);

    /// <summary>Checks the account, but only on real AWS. The embedded AWS has a single account, and may be down in a dry run.</summary>
    public Task RequireAccountOnAwsAsync(IProgress<StageProgress> progress, CancellationToken cancellation) =>
        this.CheckAccountOnAwsAsync(progress, cancellation);

    /// <summary>Changes the cluster under its lock, so that a second deployment is refused before it begins.</summary>
    /// <exception cref="RollLockedException">Another run holds the cluster's lock.</exception>
    public Task<T> LockedAsync<T>(Func<Task<T>> change, CancellationToken cancellation) =>
        this.Lock.RunLockedAsync(change, cancellation);

    /// <summary>Returns the cluster that an earlier run provisioned.</summary>
    /// <exception cref="StageException">Nothing is provisioned yet, or the embedded AWS is not running.</exception>
    public Task<ProvisionedCluster> ReadClusterAsync(CancellationToken cancellation) =>
        this.FindClusterAsync(cancellation);

    /// <summary>
    /// Verifies that the embedded AWS is running and belongs to this checkout. Another checkout may be using the same port, and its cluster
    /// must not be changed. Also copies the embedded AWS's options, such as its base image, to <see cref="Settings"/>.
    /// </summary>
    /// <exception cref="StageException">The profile is local, and its embedded AWS is not running.</exception>
    /// <returns>True if an outdated embedded AWS was running and has just been replaced by the current version.</returns>
    public Task<bool> RequireLocalCloudAsync(CancellationToken cancellation) =>
        this.CheckLocalCloudAsync(cancellation);
}
