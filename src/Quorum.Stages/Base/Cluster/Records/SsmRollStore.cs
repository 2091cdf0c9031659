using Amazon.SimpleSystemsManagement;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Changes;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Reshaping;

namespace Quorum.Base.Cluster.Records;

/// <summary>
/// Stores the cluster's lock, the roll's progress and whether the cluster has formed, as SSM parameters under the cluster's path.
/// </summary>
internal sealed class SsmRollStore(IAmazonSimpleSystemsManagement ssm, string path) : IRollStore
{
    private readonly RecordStore _records = new(ssm, path);
    private readonly SsmLock _lock = new(new(ssm, path));

    /// <summary>Sets how long a lock stays valid without a heartbeat. The time is shorter on the embedded AWS.</summary>
    internal LockPolicy Lock { get; init; } = Policy.Default.Lock;

    public ValueTask<LockAnswer> AcquireAsync(LockOwner owner, DateTimeOffset now, TimeSpan expiry, CancellationToken cancellation) =>
        new(_lock.AcquireAsync(owner, now, expiry, cancellation));

    public ValueTask<LockAnswer> HeartbeatAsync(LockOwner owner, DateTimeOffset now, CancellationToken cancellation) =>
        new(_lock.HeartbeatAsync(owner, now, cancellation));

    public ValueTask ReleaseAsync(LockOwner owner, CancellationToken cancellation) => new(_lock.ReleaseAsync(owner, cancellation));

    /// <summary>Returns the name of the run that holds the lock, or null if the lock is free.</summary>
    public Task<string?> HolderAsync(DateTimeOffset now, CancellationToken cancellation) =>
        _lock.HolderAsync(now, Lock.Expiry, cancellation);

    public async ValueTask<RollRecord?> ReadRecordAsync(Goal goal, CancellationToken cancellation) =>
        await _records.ReadAsync(RecordName.Roll, cancellation) is { } text ? RollRecordText.Read(goal, text) : null;

    public async ValueTask WriteRecordAsync(Goal goal, RollRecord record, CancellationToken cancellation) =>
        await _records.WriteAsync(RecordName.Roll, RollRecordText.Write(goal, record), cancellation);

    /// <summary>Returns the size and duration of the last drain, or the default value if none is recorded.</summary>
    public async Task<DrainPace> ReadDrainPaceAsync(CancellationToken cancellation) =>
        (await _records.ReadAsync(RecordName.LastDrain, cancellation))?.Split(' ') is [var size, "bytes", "in", var time, "s"]
        && long.TryParse(size, out var bytes) && int.TryParse(time, out var seconds)
            ? new(bytes, TimeSpan.FromSeconds(seconds))
            : default;

    /// <summary>
    /// Records how many bytes a drain moved and how long it took. Errors are ignored, because the figures are only used for time estimates.
    /// </summary>
    public Task NoteDrainPaceAsync(DrainPace pace, CancellationToken cancellation) => AwsFailures.OrElse(
        _ => default,
        () => _records.WriteAsync(
            RecordName.LastDrain, $"{pace.Bytes} bytes in {Math.Ceiling(pace.Took.TotalSeconds):0} s", cancellation));

    public async ValueTask<string?> ReadBootstrappedAsync(CancellationToken cancellation) =>
        await _records.ReadAsync(RecordName.Bootstrapped, cancellation) is { } value && value != TaskSecrets.NotBootstrapped
            ? value
            : null;

    /// <returns>When the cluster was bootstrapped; null when it was not.</returns>
    public async Task<DateTimeOffset?> BootstrappedAtAsync(CancellationToken cancellation) =>
        await _records.FindAsync(RecordName.Bootstrapped, cancellation) is { LastModifiedDate: { } at } flag
        && flag.Value != TaskSecrets.NotBootstrapped
            ? new DateTimeOffset(at.ToUniversalTime())
            : null;

    public async ValueTask WriteBootstrappedAsync(string clusterUuid, CancellationToken cancellation) =>
        await _records.WriteAsync(RecordName.Bootstrapped, clusterUuid, cancellation);

    /// <summary>
    /// Creates the SSM parameter <c>bootstrapped</c> if it is missing. The parameter records whether the cluster has formed. Task
    /// definitions refer to it, so ECS cannot start a task without it.
    /// </summary>
    public async Task EnsureBootstrappedExistsAsync(CancellationToken cancellation)
    {
        if (await _records.ReadAsync(RecordName.Bootstrapped, cancellation) is null)
        {
            await _records.WriteAsync(RecordName.Bootstrapped, TaskSecrets.NotBootstrapped, cancellation, overwrite: false);
        }
    }

    /// <summary>
    /// Deletes the SSM parameters that track the cluster's formation, rolls, deployments and indices. The caller keeps the lock.
    /// </summary>
    internal async Task ForgetRecordsAsync(CancellationToken cancellation)
    {
        string[] records =
        [
            RecordName.Bootstrapped, RecordName.Roll, RecordName.LastDrain, RecordName.DeployedCommit, RecordName.Deployed,
            RecordName.Indices, RecordName.Runs,
        ];
        foreach (var record in records) await _records.DeleteAsync(record, cancellation);

        var parameters = new SecretStore(ssm, Redaction.Shared);
        foreach (var path in new[] { RecordName.History, RecordName.Indices }.Select(_records.ParameterOf))
        {
            foreach (var chunk in await parameters.NamesAsync(path, cancellation)) await parameters.DeleteAsync(chunk, cancellation);
        }
    }

    /// <summary>Returns which certificates and CAs the slots should use, or null if security is disabled.</summary>
    public async Task<TlsState?> ReadTlsAsync(CancellationToken cancellation) =>
        await _records.ReadAsync(RecordName.TlsState, cancellation) is { } text ? TlsState.Parse(text, path) : null;
}
