using Quorum.Base.Running;
using Quorum.Base.Stack.Company;
using Quorum.Features.Alarms;

namespace Quorum.Features.Verification;

/// <summary>Everything that the checks need, read once. What a reader leaves out was not asked.</summary>
internal sealed record VerifyFacts
{
    private static readonly Skipped NotAsked = new("was not checked");

    public IReadOnlyList<VerifiedSlot> Slots { get; init; } = [];

    /// <summary>12 digits; the account to deploy into.</summary>
    public required string AccountId { get; init; }

    /// <summary>E.g. <c>linux/amd64</c>: what the slots' instances run.</summary>
    public string Platform { get; init; } = "";

    /// <summary>ARN of the customer's key; null for keys that AWS manages.</summary>
    public string? KmsKeyArn { get; init; }

    /// <summary>Account of the caller.</summary>
    public Reading<string> Caller { get; init; } = NotAsked;

    /// <summary>Who the caller is, e.g. <c>arn:aws:iam::123456789012:root</c>; null when that is not known.</summary>
    internal string? CallerArn { get; init; }

    /// <summary>ARN of the session of the task execution role.</summary>
    public Reading<string> RoleSession { get; init; } = NotAsked;

    /// <summary>As the execution role reads it.</summary>
    public Reading<ImageFact> Image { get; init; } = NotAsked;

    /// <summary>Every secret that the slots' revisions name, as the execution role reads it.</summary>
    public Reading<IReadOnlyList<SecretFact>> Secrets { get; init; } = NotAsked;

    /// <summary>Name of the stream written to as the execution role.</summary>
    public Reading<string> LogStream { get; init; } = NotAsked;

    public Reading<IReadOnlyList<ContainerInstanceFact>> ContainerInstances { get; init; } = NotAsked;

    public Reading<IReadOnlyList<MachineFact>> Machines { get; init; } = NotAsked;

    public Reading<IReadOnlyList<VolumeFact>> Volumes { get; init; } = NotAsked;

    public Reading<IReadOnlyList<RouteFact>> Routes { get; init; } = NotAsked;

    public Reading<BastionFact> Bastion { get; init; } = NotAsked;

    /// <summary>The step of versions, e.g. <c>8.16.6 → 8.17.2</c>; failed when it is refused.</summary>
    public Reading<string> Upgrade { get; init; } = NotAsked;

    /// <summary>Names of those that every node has verified.</summary>
    public Reading<IReadOnlyList<string>> Repositories { get; init; } = NotAsked;

    internal Reading<string> AnonymousAccess { get; init; } = NotAsked;

    internal Reading<string> PublicAccessBlock { get; init; } = NotAsked;

    internal Reading<string> BackupBucket { get; init; } = NotAsked;

    internal Reading<AlarmRecipients> AlarmMails { get; init; } = NotAsked;

    internal Reading<ForeignRules> ForeignRules { get; init; } = NotAsked;
}

/// <param name="NeedsCpu">CPU units of the slot's task; 0 while it has no revision.</param>
/// <param name="NeedsMemory">MiB.</param>
internal sealed record VerifiedSlot(string Name, string Zone, string InstanceType, int NeedsCpu, int NeedsMemory);

/// <param name="Platforms">E.g. <c>linux/amd64</c>.</param>
internal sealed record ImageFact(string Reference, IReadOnlyList<string> Platforms);

/// <param name="Names">Environment variable and slots, for people.</param>
/// <param name="Readable">False: the parameter does not exist.</param>
internal sealed record SecretFact(string Parameter, string Names, bool Readable, bool Secure);

/// <param name="Slot">Value of the attribute quorum.slot.</param>
/// <param name="FreeCpu">Free CPU units, including those of the slot's own task.</param>
internal sealed record ContainerInstanceFact(
    string Slot, string InstanceId, string Status, bool AgentConnected, string AgentVersion, int FreeCpu, int FreeMemory);

/// <param name="Profile">Name of the instance profile; empty when it has none.</param>
internal sealed record MachineFact(string Slot, string InstanceId, string Zone, string Profile, string SubnetId);

internal sealed record VolumeFact(string Slot, string VolumeId, string State, string Zone, bool Encrypted);

/// <param name="Target">Where 0.0.0.0/0 leads; empty when nowhere.</param>
/// <param name="State"><c>active</c> or <c>blackhole</c>.</param>
internal sealed record RouteFact(string SubnetId, string Target, string State);

/// <param name="InstanceId">The slot's that stands in for a bastion that does not answer, with its name.</param>
/// <param name="Needed">True when ClusterAccess = ssm goes through it.</param>
internal sealed record BastionFact(string InstanceId, string PingStatus, bool Needed);
