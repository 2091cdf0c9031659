using System.Text.Json;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Clients.Changes;
using Quorum.Clients.Local;
using Quorum.Rollout;
using Quorum.Running;
using LockText = Quorum.Roll.RollRecordText.LockText;

namespace Quorum.Cluster.Records;

/// <summary>
/// Stores the cluster lock in one SSM parameter. SSM has no compare-and-set, so each write includes the parameter version that the writer
/// read. A write is valid only if it became the very next version, and readers skip invalid writes. The parameter is never deleted, because
/// SSM requires 30 seconds before a name is reused.
/// </summary>
internal sealed class SsmLock(RecordStore records)
{
    private const int Tries = 3;

    /// <summary>
    /// The value of a released lock. The value describes a lock that expired long ago, so that earlier Quorum releases also treat the lock
    /// as free.
    /// </summary>
    private static readonly LockText Free = new("somebody who removed it", "", DateTimeOffset.UnixEpoch, "", 0);

    public Task<LockAnswer> AcquireAsync(
        LockOwner owner, DateTimeOffset now, TimeSpan expiry, CancellationToken cancellation) =>
        WriteIfAsync(
            held => held.Token == owner.Token || !IsAlive(held, now, expiry), HeldBy(owner, now), cancellation);

    public Task<LockAnswer> HeartbeatAsync(LockOwner owner, DateTimeOffset now, CancellationToken cancellation) =>
        WriteIfAsync(held => held.Token == owner.Token, HeldBy(owner, now), cancellation);

    public Task ReleaseAsync(LockOwner owner, CancellationToken cancellation) =>
        WriteIfAsync(held => held.Token == owner.Token, Free, cancellation);

    /// <summary>Releases the lock, whoever holds it.</summary>
    public Task BreakAsync(CancellationToken cancellation) =>
        WriteIfAsync(held => held.Token != Free.Token, Free, cancellation);

    public async Task<string?> HolderAsync(DateTimeOffset now, TimeSpan expiry, CancellationToken cancellation)
    {
        var (held, _) = await ReadAsync(cancellation);
        return IsAlive(held, now, expiry) ? held.Name : null;
    }

    private async Task<LockAnswer> WriteIfAsync(
        Func<LockText, bool> allowed, LockText next, CancellationToken cancellation)
    {
        for (var tries = 0; tries < Tries; tries++)
        {
            var (held, version) = await ReadAsync(cancellation);
            if (!allowed(held)) return new(false, held.Name, held.Heartbeat);

            var text = JsonSerializer.Serialize(next with { Follows = version }, RollJson.Default.LockText);
            var written = await records.WriteAsync(RecordName.Lock, text, cancellation, overwrite: version > 0);
            if (written == version + 1) return new(true, next.Name, next.Heartbeat);
        }
        throw new TransientPortException(
            $"ssm:PutParameter {records.ParameterOf(RecordName.Lock)}: other runs keep overwriting the lock, so this run cannot write it");
    }

    /// <returns>The last valid lock value, and the parameter's newest version (0 if the parameter does not exist).</returns>
    private async Task<(LockText Held, long Version)> ReadAsync(CancellationToken cancellation)
    {
        var newest = await records.FindAsync(RecordName.Lock, cancellation);
        var held = Parse(newest);
        var version = newest?.Version ?? 0;

        // Find the newest valid version of the lock's SSM parameter. For example, if two runs both read version 4 and then write, version 5
        // is valid and version 6 is not. If SSM no longer has version 5, version 6 is used until that lock expires.
        for (var before = version - 1; before > 0 && held.Follows != 0 && held.Follows != before; before--)
        {
            var earlier = await records.FindAsync($"{RecordName.Lock}:{before}", cancellation);
            if (earlier is null) break;

            held = Parse(earlier);
        }
        return (held, version);
    }

    // A missing or malformed lock record counts as a free lock.
    private static LockText Parse(Parameter? parameter) => RecordStore.Parse<LockText>(parameter?.Value, RollJson.Default.Options) ?? Free;

    private static LockText HeldBy(LockOwner owner, DateTimeOffset now) =>
        new(owner.Name, owner.Token, now, Processes.Place, Environment.ProcessId);

    /// <summary>Returns false if the lock has expired, or if its holder's process has certainly exited.</summary>
    private static bool IsAlive(LockText held, DateTimeOffset now, TimeSpan expiry) =>
        now - held.Heartbeat <= expiry && !Processes.HasExited(held.Host, held.Process);
}
