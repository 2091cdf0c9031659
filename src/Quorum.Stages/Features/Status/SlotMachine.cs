using Quorum.Base.Clients.Aws;

namespace Quorum.Features.Status;

/// <summary>
/// The broken link in the chain that a slot's task depends on: Auto Scaling group, instance, volume, boot script and ECS agent.
/// <c>StillStarting</c> means that nothing is broken, and the instance is still starting.
/// </summary>
internal enum FailedPrerequisite { Group, Instance, NoVolume, SeveralVolumes, VolumeInUse, BadVolume, Boot, Agent, StillStarting }

/// <param name="AttachedInstance">The instance that the volume is attached to, or null.</param>
/// <param name="IsInstanceRunning">False if that instance is shutting down.</param>
internal sealed record SlotVolume(
    string Id, TimeSpan Age, string? AttachedInstance = null, bool IsInstanceRunning = false, bool IsImpaired = false);

/// <summary>The EC2 and ECS status of a slot that has no connected agent.</summary>
internal sealed record SlotMachine
{
    /// <summary>The start-up script ends each line about a failure with these words.</summary>
    public const string BootFailureSuffix = "; the ECS agent stays down";

    /// <summary>
    /// Phrases that identify volume errors in the start-up script's output. Such errors are diagnosed from the volume's current state in
    /// EC2, which is more reliable than that output.
    /// </summary>
    private static readonly string[] VolumeErrorPhrases = ["for the data volume", "to be attached", "volumes carry", "does not mount"];

    /// <summary>The reason why the Auto Scaling group has no instance, or null if it has an instance.</summary>
    public MissingInstance? Missing { get; init; }

    /// <summary>True if the slot has neither an instance nor a volume, so a new instance would have nothing to attach.</summary>
    public bool AlsoLacksVolume { get; init; }

    public string Instance { get; init; } = "";

    public TimeSpan Age { get; init; }

    /// <summary>The time allowed for a healthy instance to attach its volume and register with ECS.</summary>
    public TimeSpan BootTimeout { get; init; }

    /// <summary>The instance fails a status check of EC2.</summary>
    public bool IsImpaired { get; init; }

    /// <summary>The volumes with the slot's tag, the oldest first.</summary>
    public IReadOnlyList<SlotVolume> Volumes { get; init; } = [];

    /// <summary>
    /// The reason why the start-up script last failed. Null if it did not fail, or if the console output could not be read.
    /// </summary>
    public string? BootFailure { get; init; }

    /// <summary>True if the instance has registered with ECS, even if its agent is disconnected now.</summary>
    public bool IsRegistered { get; init; }

    public FailedPrerequisite FirstFailure => this switch
    {
        { Missing.CannotLaunch: false, AlsoLacksVolume: true } => FailedPrerequisite.NoVolume,
        { Missing: not null } => FailedPrerequisite.Group,
        { IsImpaired: true } => FailedPrerequisite.Instance,
        { Volumes: [] } => FailedPrerequisite.NoVolume,
        { Volumes: [{ IsImpaired: true }] } => FailedPrerequisite.BadVolume,
        { IsRegistered: true, BootFailure: null } => FailedPrerequisite.Agent,
        { Volumes: [_, _, ..] } => FailedPrerequisite.SeveralVolumes,
        { Volumes: [{ AttachedInstance: { } attachedInstance } volume] } when attachedInstance != Instance =>
            volume.IsInstanceRunning || Age > BootTimeout ? FailedPrerequisite.VolumeInUse : FailedPrerequisite.StillStarting,
        _ when BootFailure?.Contains($"{Volumes[0].Id} does not mount", StringComparison.Ordinal) == true => FailedPrerequisite.BadVolume,
        _ when BootFailure is { } why && !VolumeErrorPhrases.Any(phrase => why.Contains(phrase, StringComparison.Ordinal)) =>
            FailedPrerequisite.Boot,
        _ => Age > BootTimeout && Volumes[0].Age > BootTimeout ? FailedPrerequisite.Agent : FailedPrerequisite.StillStarting,
    };
}
