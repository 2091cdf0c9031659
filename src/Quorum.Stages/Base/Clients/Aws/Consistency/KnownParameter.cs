using System.Collections.Immutable;
using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;

namespace Quorum.Base.Clients.Aws.Consistency;

/// <summary>
/// What one run has written to an SSM parameter and read from it. This tells a stale response from a later change by somebody else. The
/// version alone cannot, because a parameter that is deleted and created again starts at version 1.
/// </summary>
internal sealed record KnownParameter
{
    /// <summary>The version of a parameter that is only known to exist, because SSM has refused to create it.</summary>
    private const long AnyVersion = 0;

    /// <summary>Allows for rounding and latency when SSM's timestamps are compared with this machine's clock.</summary>
    private static readonly TimeSpan ClockTolerance = TimeSpan.FromSeconds(1);

    /// <summary>A parameter that is missing this long after a read has returned it was deleted by somebody else.</summary>
    private static readonly TimeSpan MaxStalenessAfterRead = TimeSpan.FromSeconds(15);

    /// <summary>The same limit for a parameter that no read has returned since this run wrote it.</summary>
    private static readonly TimeSpan MaxStalenessAfterWrite = TimeSpan.FromMinutes(10);

    public static KnownParameter Unknown { get; } = new();

    public bool IsChanged => ChangedAt is not null;

    private DateTimeOffset? ChangedAt { get; init; }

    /// <summary>The run's last write. Null if the run has deleted the parameter, or has not changed it.</summary>
    private (long Version, string? Value)? LastWrite { get; init; }

    /// <summary>True if the run has created the parameter. A higher version can then belong to a deleted predecessor.</summary>
    private bool IsCreated { get; init; }

    private ImmutableHashSet<(long Version, string? Value)> EarlierWrites { get; init; } = [];

    private ImmutableHashSet<(long? Version, DateTime? Modified)> Reads { get; init; } = [];

    private ImmutableHashSet<(long? Version, DateTime? Modified)> ReadsBeforeTheChange { get; init; } = [];

    /// <summary>The first read since the parameter was created, with this machine's time and SSM's timestamp.</summary>
    private (DateTimeOffset At, DateTimeOffset? Modified)? FirstRead { get; init; }

    public KnownParameter AfterPut(long version, string value, DateTimeOffset now)
    {
        var next = AfterChange(now) with { LastWrite = (version, value) };
        return version == 1 ? next with { IsCreated = true, FirstRead = null } : next;
    }

    /// <summary>The refused call may be the SDK's retry of this run's own create, whose response was lost.</summary>
    public KnownParameter AfterRefusedCreate(DateTimeOffset now) =>
        LastWrite is null ? this with { LastWrite = (AnyVersion, null), ChangedAt = now } : this;

    public KnownParameter AfterDelete(DateTimeOffset now) =>
        AfterChange(now) with { LastWrite = null, IsCreated = false, FirstRead = null };

    public KnownParameter AfterRead(Parameter found, DateTimeOffset now) =>
        this with { Reads = Reads.Add(StampOf(found)), FirstRead = FirstRead ?? (now, ModifiedAt(found)) };

    public bool IsLastWrite(string version) => version == $"{LastWrite?.Version}";

    /// <summary>Returns true if a response is at least as new as this run's last change.</summary>
    /// <param name="found">Null if SSM has reported that the parameter does not exist.</param>
    public bool IsFresh(Parameter? found, bool isDecrypted, DateTimeOffset now)
    {
        if (ChangedAt is not { } changedAt) return true;
        if (found is null)
            return LastWrite is null || now - FirstRead?.At >= MaxStalenessAfterRead || now - changedAt >= MaxStalenessAfterWrite;

        var version = found.Version ?? AnyVersion;
        var modified = ModifiedAt(found);
        var isRecent = modified >= changedAt - ClockTolerance;
        var wasReadBefore = ReadsBeforeTheChange.Contains(StampOf(found));
        var isCipherText = found.Type == ParameterType.SecureString && !isDecrypted;
        if (version == LastWrite?.Version && isCipherText) return isRecent || !wasReadBefore;
        if ((version, found.Value) == LastWrite) return true;
        if (wasReadBefore || IsEarlierWrite(found, isCipherText)) return false;

        if (LastWrite is not { } ownWrite) return isRecent;
        if (version <= ownWrite.Version) return modified > changedAt + ClockTolerance;

        return !IsCreated || isRecent || modified >= FirstRead?.Modified;
    }

    // Somebody else may recreate a parameter with a value that this run once wrote. SSM's timestamp is then clearly later.
    private bool IsEarlierWrite(Parameter found, bool isCipherText) =>
        ModifiedAt(found) - ChangedAt < MaxStalenessAfterRead
        && EarlierWrites.Any(write => write.Version == found.Version && (isCipherText || write.Value == found.Value));

    private KnownParameter AfterChange(DateTimeOffset now) => this with
    {
        ChangedAt = now,
        EarlierWrites = LastWrite is { } last ? EarlierWrites.Add(last) : EarlierWrites,
        ReadsBeforeTheChange = Reads,
    };

    private static (long?, DateTime?) StampOf(Parameter found) => (found.Version, found.LastModifiedDate);

    private static DateTimeOffset? ModifiedAt(Parameter found) => found.LastModifiedDate?.ToUniversalTime();
}
