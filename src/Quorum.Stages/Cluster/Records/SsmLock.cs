using System.Text.Json;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Clients.Changes;
using Quorum.Clients.Local;
using Quorum.Rollout;
using Quorum.Running;
using LockText = Quorum.Roll.RollRecordText.LockText;

namespace Quorum.Cluster.Records;

/// <summary>
/// The cluster's lock in one parameter. It is never deleted, because SSM wants 30 seconds before a name is used again.
/// SSM has no compare-and-set, but it numbers a parameter's versions. So each write names the version that it has read,
/// and counts only if it became the next one. Readers skip the others.
/// </summary>
internal sealed class SsmLock(RecordStore records)
{
    private const int Tries = 3;

    /// <summary>
    /// A free lock is one that expired long ago, because earlier releases understand only that as free.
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
        throw new TransientPortException($"ssm:PutParameter {records.ParameterOf(RecordName.Lock)}: others keep writing it");
    }

    /// <returns>The last write that counts, and the parameter's newest version: 0 when it does not exist.</returns>
    private async Task<(LockText Held, long Version)> ReadAsync(CancellationToken cancellation)
    {
        var newest = await records.FindAsync(RecordName.Lock, cancellation);
        var held = Parse(newest);
        var version = newest?.Version ?? 0;

        // A write that did not follow the version it had read is skipped. If the versions before it are gone, it stands
        // until it expires.
        for (var before = version - 1; before > 0 && held.Follows != 0 && held.Follows != before; before--)
        {
            var earlier = await records.FindAsync($"{RecordName.Lock}:{before}", cancellation);
            if (earlier is null) break;

            held = Parse(earlier);
        }
        return (held, version);
    }

    // An incomplete lock belongs to nobody.
    private static LockText Parse(Parameter? parameter) => RecordStore.Parse<LockText>(parameter?.Value, RollJson.Default.Options) ?? Free;

    private static LockText HeldBy(LockOwner owner, DateTimeOffset now) =>
        new(owner.Name, owner.Token, now, Processes.Place, Environment.ProcessId);

    /// <summary>Nobody needs to wait for the lock of a process that has certainly ended.</summary>
    private static bool IsAlive(LockText held, DateTimeOffset now, TimeSpan expiry) =>
        now - held.Heartbeat <= expiry && !Processes.HasEnded(held.Host, held.Process);
}
