using System.Collections.Immutable;
using Quorum.Rollout.Driving;

namespace Quorum.Rollout.Observing;

/// <summary>A version of a launch template, from which an instance was or will be started.</summary>
/// <param name="Template">Id, <c>lt-…</c>.</param>
internal sealed record LaunchVersion(string Template, long Number)
{
    /// <summary>Of another template, or of an earlier version of this one. A later one is what somebody provisioned meanwhile.</summary>
    public bool IsBehind(LaunchVersion wanted) =>
        Template != wanted.Template || Number < wanted.Number;

    /// <summary>The text for messages.</summary>
    internal string InWords => $"version {Number} of launch template {Template}";

    // This text is part of a goal's stored fingerprint, so it must not change.
    public override string ToString() => $"version {Number} of {Template}";
}

/// <summary>An instance of a slot that is pending or running.</summary>
/// <param name="From">Null when EC2 does not say: its group did not start it, and would start no other in its place.</param>
internal sealed record InstanceView(string Id, LaunchVersion? From);

/// <summary>What EC2 said of all slots' instances at one moment. Read only by a roll that replaces instances.</summary>
/// <param name="Slots">In the order of <see cref="Goal.Slots"/>: the slot's pending and running instances, by id.</param>
/// <param name="Unread">Why it could not be read, null when it was; <see cref="Slots"/> is then the last good read.</param>
internal sealed record InstanceSnapshot(DateTimeOffset At, ImmutableArray<ImmutableArray<InstanceView>> Slots, string? Unread = null)
{
    /// <summary>Before the first read that worked.</summary>
    public static InstanceSnapshot Unreadable(string why, int slots) =>
        new(DateTimeOffset.MinValue, [.. Enumerable.Repeat(ImmutableArray<InstanceView>.Empty, slots)], why);

    /// <summary>The slot's instance that is unwanted, or of something else than the goal names; null when there is none.</summary>
    public InstanceView? BehindOf(int slot, Goal goal) => goal.Slots[slot].Launch is { } wanted
        ? Slots[slot].FirstOrDefault(instance =>
            instance.From is { } from && (from.IsBehind(wanted) || instance.Id == goal.Slots[slot].Unwanted?.Id))
        : null;

    /// <summary>Says which instance <see cref="BehindOf"/> has found, and why it must go.</summary>
    internal string WhyBehind(int slot, Goal goal)
    {
        var instance = BehindOf(slot, goal);
        return goal.Slots[slot].Unwanted is { } unwanted && unwanted.Id == instance?.Id
            ? $"{unwanted.Id} {unwanted.Why}"
            : $"{instance?.Id} was launched from {instance?.From?.InWords}";
    }

    /// <summary>The slot's only instance; null when there is none, or several.</summary>
    public InstanceView? OnlyOf(int slot) => Slots[slot] is [var only] ? only : null;
}

/// <summary>EC2 as the driver sees it; same exceptions as <see cref="IEcsPort"/>.</summary>
internal interface IInstancePort
{
    ValueTask<InstanceSnapshot> ReadAsync(Goal goal, CancellationToken cancellation);

    /// <summary>Ends it; the slot's group starts another from its launch template. Ending one that has ended is success.</summary>
    ValueTask TerminateAsync(string instanceId, CancellationToken cancellation);
}
