using Amazon.SimpleSystemsManagement;
using Quorum.Clients.Aws;
using Quorum.Features.Roll;
using Quorum.Rollout;
using Quorum.Rollout.Reshaping;
using Quorum.Secrets;

namespace Quorum.Roll;

/// <summary>Lock, roll record and bootstrapped flag as SSM parameters below the cluster's path.</summary>
public sealed class SsmRollStore(IAmazonSimpleSystemsManagement ssm, string path) : IRollStore
{
    private readonly SsmLock _lock = new(ssm, $"{path}/roll/lock");

    private string RecordName => $"{path}/roll/record";

    private string DrainName => $"{path}/roll/last-drain";

    /// <summary>Says for how long a silent holder counts. That is shorter on the embedded AWS.</summary>
    internal LockPolicy Lock { get; init; } = Policy.Default.Lock;

    /// <summary>The parameter with the commit that was last deployed.</summary>
    internal string CommitName => $"{path}/roll/deployed-commit";

    public ValueTask<LockAnswer> AcquireAsync(LockOwner owner, DateTimeOffset now, TimeSpan expiry, CancellationToken cancellation) =>
        new(_lock.AcquireAsync(owner, now, expiry, cancellation));

    public ValueTask<LockAnswer> HeartbeatAsync(LockOwner owner, DateTimeOffset now, CancellationToken cancellation) =>
        new(_lock.HeartbeatAsync(owner, now, cancellation));

    public ValueTask ReleaseAsync(LockOwner owner, CancellationToken cancellation) => new(_lock.ReleaseAsync(owner, cancellation));

    /// <summary>Who changes the cluster now; null when nobody does.</summary>
    public Task<string?> HolderAsync(DateTimeOffset now, CancellationToken cancellation) =>
        _lock.HolderAsync(now, Lock.Expiry, cancellation);

    public async ValueTask<RollRecord?> ReadRecordAsync(Goal goal, CancellationToken cancellation) =>
        await ReadAsync(RecordName, cancellation) is { } text ? RollRecordText.Read(goal, text) : null;

    public async ValueTask WriteRecordAsync(Goal goal, RollRecord record, CancellationToken cancellation)
    {
        var text = RollRecordText.Write(goal, record);
        if (text.Length > RollRecordText.MaxLength)
            throw new RefusedPortException(
                $"the roll record of {goal.Slots.Length} slots takes {text.Length} characters, a parameter holds {RollRecordText.MaxLength}"
            );
        await ssm.WriteAsync(RecordName, text, overwrite: true, cancellation);
    }

    /// <summary>What the last drain took; the default when there was none.</summary>
    public async Task<DrainPace> ReadDrainPaceAsync(CancellationToken cancellation) =>
        (await ReadAsync(DrainName, cancellation))?.Split(' ') is [var size, "bytes", "in", var time, "s"]
        && long.TryParse(size, out var bytes) && int.TryParse(time, out var seconds)
            ? new(bytes, TimeSpan.FromSeconds(seconds))
            : default;

    /// <summary>Best effort: only plans read it.</summary>
    public Task NoteDrainPaceAsync(DrainPace pace, CancellationToken cancellation) => AwsFailures.OrElse(
        _ => default,
        () => ssm.WriteAsync(
            DrainName, $"{pace.Bytes} bytes in {Math.Ceiling(pace.Took.TotalSeconds):0} s", overwrite: true, cancellation));

    public async ValueTask<string?> ReadBootstrappedAsync(CancellationToken cancellation) =>
        await ReadAsync(TaskSecrets.BootstrappedParameter(path), cancellation) is { } value && value != TaskSecrets.NotBootstrapped
            ? value
            : null;

    /// <returns>When the cluster was bootstrapped; null when it was not.</returns>
    public async Task<DateTimeOffset?> BootstrappedAtAsync(CancellationToken cancellation) =>
        await ssm.FindAsync(TaskSecrets.BootstrappedParameter(path), cancellation) is { LastModifiedDate: { } at } flag
        && flag.Value != TaskSecrets.NotBootstrapped
            ? new DateTimeOffset(at.ToUniversalTime())
            : null;

    public async ValueTask WriteBootstrappedAsync(string clusterUuid, CancellationToken cancellation) =>
        await ssm.WriteAsync(TaskSecrets.BootstrappedParameter(path), clusterUuid, overwrite: true, cancellation);

    /// <summary>Creates the flag's parameter if it is missing, because ECS starts no task whose secret does not exist.</summary>
    public async Task EnsureBootstrappedExistsAsync(CancellationToken cancellation)
    {
        if (await ReadAsync(TaskSecrets.BootstrappedParameter(path), cancellation) is null)
        {
            await ssm.WriteAsync(TaskSecrets.BootstrappedParameter(path), TaskSecrets.NotBootstrapped, overwrite: false, cancellation);
        }
    }

    /// <summary>The cluster's data is gone: the next one of this name elects its first master anew, and has no earlier roll.</summary>
    public async Task ForgetClusterAsync(CancellationToken cancellation)
    {
        await ForgetRecordsAsync(cancellation);
        await _lock.BreakAsync(cancellation);
    }

    /// <summary>The same for whoever holds the lock, which stays.</summary>
    internal async Task ForgetRecordsAsync(CancellationToken cancellation)
    {
        foreach (var name in (string[])[TaskSecrets.BootstrappedParameter(path), RecordName, DrainName, CommitName])
            await DeleteAsync(name, cancellation);
    }

    /// <summary>The generation of certificates that the slots should have; null when the cluster has no security.</summary>
    public async Task<TlsState?> ReadTlsAsync(CancellationToken cancellation) =>
        await ReadAsync(new SecretNames(path, "").TlsState, cancellation) is { } text ? TlsState.Parse(text) : null;

    private async Task<string?> ReadAsync(string name, CancellationToken cancellation) => (await ssm.FindAsync(name, cancellation))?.Value;

    private Task<bool> DeleteAsync(string name, CancellationToken cancellation) =>
        AwsFailures.Classify($"ssm:DeleteParameter {name}", () => ssm.DeleteIfPresentAsync(name, cancellation), cancellation);
}
