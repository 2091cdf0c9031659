using Quorum.Clients.Aws;

namespace Quorum.Status;

/// <summary>The links that a slot needs before ECS can run its task, in their order. The last values say where time helps.</summary>
internal enum Link { Group, Instance, NoVolume, SeveralVolumes, HeldVolume, BadVolume, Boot, Agent, Coming }

/// <param name="Holder">The instance that has it attached; null for none.</param>
/// <param name="IsHolderRunning">False for an instance that is on its way out.</param>
internal sealed record SlotVolume(string Id, TimeSpan Age, string? Holder = null, bool IsHolderRunning = false, bool IsImpaired = false);

/// <summary>What EC2 and ECS say of a slot that has no connected agent.</summary>
internal sealed record SlotMachine
{
    /// <summary>The start-up script ends each line about a failure with these words.</summary>
    public const string BootFailed = "; the ECS agent stays down";

    /// <summary>The script says these about a volume, of which EC2 knows better how it is now.</summary>
    private static readonly string[] AboutVolumes = ["for the data volume", "to be attached", "volumes carry", "does not mount"];

    /// <summary>Why the group has no instance; null when it has one.</summary>
    public MissingInstance? Missing { get; init; }

    /// <summary>A slot without an instance has no volume either, so the next instance would wait in vain.</summary>
    public bool AlsoLacksVolume { get; init; }

    public string Instance { get; init; } = "";

    public TimeSpan Age { get; init; }

    /// <summary>The time in which an instance that behaves gets its volume and registers.</summary>
    public TimeSpan BootTime { get; init; }

    /// <summary>The instance fails a status check of EC2.</summary>
    public bool IsImpaired { get; init; }

    /// <summary>The volumes with the slot's tag, the oldest first.</summary>
    public IReadOnlyList<SlotVolume> Volumes { get; init; } = [];

    /// <summary>Why the last try of the start-up script failed; null when it has not, or the console could not be read.</summary>
    public string? BootFailure { get; init; }

    /// <summary>The instance's agent has been connected once.</summary>
    public bool IsRegistered { get; init; }

    public Link FirstBroken => this switch
    {
        { Missing.IsRefused: false, AlsoLacksVolume: true } => Link.NoVolume,
        { Missing: not null } => Link.Group,
        { IsImpaired: true } => Link.Instance,
        { Volumes: [] } => Link.NoVolume,
        { Volumes: [{ IsImpaired: true }] } => Link.BadVolume,
        { IsRegistered: true, BootFailure: null } => Link.Agent,
        { Volumes: [_, _, ..] } => Link.SeveralVolumes,
        { Volumes: [{ Holder: { } holder } volume] } when holder != Instance =>
            volume.IsHolderRunning || Age > BootTime ? Link.HeldVolume : Link.Coming,
        _ when BootFailure?.Contains($"{Volumes[0].Id} does not mount", StringComparison.Ordinal) == true => Link.BadVolume,
        _ when BootFailure is { } why && !AboutVolumes.Any(words => why.Contains(words, StringComparison.Ordinal)) => Link.Boot,
        _ => Age > BootTime && Volumes[0].Age > BootTime ? Link.Agent : Link.Coming,
    };
}
