using System.Text.Json;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Base.Clients.Changes;
using Quorum.Base.Clients.Local;
using Quorum.Base.Running;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using LockText = Quorum.Base.Cluster.Records.RollRecordText.LockText;

namespace Quorum.Base.Cluster.Records;

/// <summary>Stores the cluster lock in one SSM parameter.</summary>
/// <remarks>SSM has no compare-and-set, so the parameter's version numbers decide a race: if two runs read version 4 and both write, the
/// run that creates version 5 gets the lock. Releasing the lock writes a "free" value, because a deleted parameter cannot be created again
/// for 30 seconds. Heartbeats are stored and judged in AWS's time, because the runs' clocks may differ. Callers use their own clock.
/// </remarks>
internal sealed class SsmLock(RecordStore records)
{
    private const int MaxAttempts = 3;

    /// <summary>
    /// The value of a released lock. The value describes a lock that expired long ago, so that earlier Quorum releases also treat the lock
    /// as free.
    /// </summary>
    private static readonly LockText ReleasedValue = new("somebody who removed it", "", DateTimeOffset.UnixEpoch, "", 0);

    private TimeSpan AwsOffset => records.Time.Offset;

    public Task<LockAnswer> AcquireAsync(
        LockOwner owner, DateTimeOffset now, TimeSpan expiry, CancellationToken cancellation) =>
        WriteIfAsync(
            current => current.Token == owner.Token || !IsAlive(current, now, expiry), () => HeldBy(owner, now), cancellation);

    public Task<LockAnswer> HeartbeatAsync(LockOwner owner, DateTimeOffset now, CancellationToken cancellation) =>
        WriteIfAsync(current => current.Token == owner.Token, () => HeldBy(owner, now), cancellation);

    public Task ReleaseAsync(LockOwner owner, CancellationToken cancellation) =>
        WriteIfAsync(current => current.Token == owner.Token, () => ReleasedValue, cancellation);

    public async Task<string?> HolderAsync(DateTimeOffset now, TimeSpan expiry, CancellationToken cancellation)
    {
        var (current, _, _) = await ReadAsync(cancellation);
        return IsAlive(current, now, expiry) ? current.Name : null;
    }

    /// <param name="createNext">Called after the read, whose response tells AWS's time.</param>
    private async Task<LockAnswer> WriteIfAsync(
        Func<LockText, bool> mayOverwrite, Func<LockText> createNext, CancellationToken cancellation)
    {
        for (var attempts = 0; attempts < MaxAttempts; attempts++)
        {
            var (current, version, writtenAt) = await ReadAsync(cancellation);
            if (!mayOverwrite(current)) return new(false, current.Name, current.Heartbeat - AwsOffset);

            var next = createNext();
            var text = JsonSerializer.Serialize(next with { Follows = version }, RollJson.Default.LockText);
            var writtenVersion = await records.WriteAsync(RecordName.Lock, text, cancellation, overwrite: version > 0);
            if (writtenVersion != version + 1) continue;

            // A holder that did not release the lock may have worked on after its last heartbeat.
            var formerHolderEndedAt = current.Token == ReleasedValue.Token ? writtenAt : next.Heartbeat;
            return new(true, next.Name, next.Heartbeat - AwsOffset) { FormerHolderEnded = formerHolderEndedAt - AwsOffset };
        }
        throw new TransientPortException(
            $"ssm:PutParameter {records.ParameterOf(RecordName.Lock)}: "
            + $"other runs are competing for the lock, and wrote it first in each of {MaxAttempts} attempts");
    }

    /// <returns>The last valid lock value, and the number and time of the newest version (0 and null without a parameter).</returns>
    private async Task<(LockText Current, long Version, DateTimeOffset? WrittenAt)> ReadAsync(CancellationToken cancellation)
    {
        var newest = await records.FindAsync(RecordName.Lock, cancellation);
        var current = Parse(newest);
        var version = newest?.Version ?? 0;
        DateTimeOffset? writtenAt = newest?.LastModifiedDate?.ToUniversalTime();

        // Go back through the SSM parameter's history to find who really holds the lock. The newest value may be from a run that lost a
        // race: if two runs read version 4 and both write, the winner is in version 5 and the loser in version 6.
        for (var before = version - 1; before > 0 && current.Follows != 0 && current.Follows != before; before--)
        {
            var earlier = await records.FindAsync($"{RecordName.Lock}:{before}", cancellation);

            // A missing version may be the winner's. It can be ignored only when a lock of that age would have expired.
            if (earlier is null && records.Time.Now - writtenAt <= Policy.Default.Lock.Expiry) throw VersionNotVisibleError(before);
            if (earlier is null) break;

            current = Parse(earlier);
        }
        return (current, version, writtenAt);
    }

    private TransientPortException VersionNotVisibleError(long version) => new(
        $"ssm:GetParameter {records.ParameterOf(RecordName.Lock)}: SSM does not show version {version} yet, so the holder is unknown");

    // A missing or malformed lock record counts as a free lock.
    private static LockText Parse(Parameter? parameter) =>
        RecordStore.Parse<LockText>(parameter?.Value, RollJson.Default.Options) ?? ReleasedValue;

    private LockText HeldBy(LockOwner owner, DateTimeOffset now) =>
        new(owner.Name, owner.Token, now + AwsOffset, Processes.HostIdentity, Environment.ProcessId);

    /// <summary>Returns false if the lock has expired, or if its holder's process has certainly exited.</summary>
    private bool IsAlive(LockText current, DateTimeOffset now, TimeSpan expiry) =>
        now + AwsOffset - current.Heartbeat <= expiry && !Processes.HasExited(current.Host, current.Process);
}
