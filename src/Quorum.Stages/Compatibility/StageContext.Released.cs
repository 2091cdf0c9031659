using Quorum.Cluster;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Stack;
using Quorum.Verification;

namespace Quorum.Pipeline;

// These released members only forward to the capabilities, which the rest of the class does not know.
public sealed partial class StageContext
{
    public UpgradeCheck Upgrade => this.Versions;

    /// <summary>
    /// Asks whose account the credentials belong to, once per run, before anything on AWS is changed.
    /// </summary>
    /// <returns>A fact for the stage's outcome.</returns>
    /// <exception cref="StageException">It is not the account that the settings name.</exception>
    public Task<KeyValuePair<string, string>> RequireAccountAsync(
        IProgress<StageProgress> progress,
        CancellationToken cancellation) =>
        this.CheckAccountAsync(progress, cancellation);

    /// <summary>
    /// Checks the account only on AWS. The embedded AWS has one account, and may be down in a dry run.
    /// </summary>
    public Task RequireAccountOnAwsAsync(IProgress<StageProgress> progress, CancellationToken cancellation) =>
        this.CheckAccountOnAwsAsync(progress, cancellation);

    /// <summary>Changes the cluster under its lock, so that a second deployment is refused before it begins.</summary>
    /// <exception cref="RollLockedException">Somebody else is at work.</exception>
    public Task<T> LockedAsync<T>(Func<Task<T>> change, CancellationToken cancellation) =>
        this.Lock.DuringAsync(change, cancellation);

    /// <summary>The cluster as an earlier run provisioned it.</summary>
    /// <exception cref="StageException">Nothing is provisioned yet, or the embedded AWS does not run.</exception>
    public Task<ProvisionedCluster> ReadClusterAsync(CancellationToken cancellation) =>
        this.FindClusterAsync(cancellation);

    /// <summary>
    /// Makes sure that this checkout's embedded AWS answers. Another checkout's may have the port, and its cluster must
    /// not be touched. It also resolves <see cref="Settings"/>, as <c>LocalUp</c> does for the commands after it.
    /// </summary>
    /// <exception cref="StageException">The profile is local, and its embedded AWS does not run.</exception>
    /// <returns>True when an outdated one was running, and the present one has just taken over.</returns>
    public Task<bool> RequireLocalCloudAsync(CancellationToken cancellation) =>
        this.CheckLocalCloudAsync(cancellation);
}
