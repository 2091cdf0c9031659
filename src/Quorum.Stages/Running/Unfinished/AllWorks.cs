using Quorum.Foundation;

namespace Quorum.Running.Unfinished;

/// <summary>
/// Every command that can be left unfinished, and what an arriving command does about it. The first rule that applies
/// counts. A command for which none applies is refused, so a new one runs beside nothing until it stands here.
/// </summary>
internal static class AllWorks
{
    /// <summary>These get data or nodes back, and nothing may keep them from it.</summary>
    private static readonly string[] Rescues = ["RenewCertificates", "RestoreData", "Snapshot", "StartSlots", "WipeSlot"];

    /// <summary>These restart no node.</summary>
    private static readonly string[] Gentle =
        ["PushToEcr", "ProvisionInfra", "Smoke", "Application", "Reader", "Shipper", "Monitoring", "RestoreDrill", "MoveIn"];

    private static readonly string[] Rolls = ["RollService", "Rollback", "RefreshInstances", "Restart", "RenewDue", "RotateSecrets"];

    /// <summary>This rule leaves drills out, because a drill must not break a cluster that is half changed.</summary>
    private static readonly MeetingRule AllowsRolls = Allows([.. Gentle, .. Rolls]);

    private static readonly MeetingRule AllowsDrills = Allows([.. Gentle, .. Rolls, "Drill"]);

    /// <summary>These follow the rules of each row. They also hold for the work of a later release.</summary>
    private static readonly MeetingRule[] ForAnyWork = [DroppedBy("Destroy"), Allows(Rescues)];

    public static IReadOnlyList<WorkKind> Table { get; } =
    [
        new(["Deploy", "RollService"], "goes to what your checkout says", Cure.StoppedOrNewSlots,
            FinishedBy("RollService"), DroppedBy("Rollback"), AllowsRolls),

        new(["PushToEcr", "ProvisionInfra"], "goes to what your checkout says", Cure.Nothing,
            FinishedBy("RollService"), AllowsRolls),

        new(["Rollback"], "goes on to the last good revision", Cure.AnySlots,
            FinishedBy("Rollback"), DroppedBy("RollService"), Allows(Gentle)),

        new(["RefreshInstances"], "replaces the remaining instances", Cure.StoppedSlots, AllowsRolls),

        new(["Restart"], "restarts the remaining slots", Cure.StoppedSlots, AllowsRolls),

        new(["RenewDue"], "restarts the remaining slots", Cure.StoppedSlots, FinishedBy("RollService"), AllowsRolls),
        new(["RotateSecrets"], "finishes the same rotation", Cure.RotatedSlots, AllowsRolls),

        new(["WipeSlot"], "leaves a slot alone that has joined since", Cure.WipedSlot, AllowsRolls),

        new(["StartSlots"], "starts the remaining slots", Cure.Nothing, AllowsRolls),

        new(["RenewCertificates"], "restarts the remaining slots", Cure.StoppedSlots, AllowsRolls),

        new(["Drill"], "mends the damage, and does no more", Cure.DrillDamage, AllowsRolls),

        new(["Smoke"], "tests again", Cure.Nothing, AllowsDrills),

        new(["Snapshot"], "takes a new snapshot", Cure.Nothing, FinishedBy("Snapshot"), AllowsDrills),

        new(["RestoreDrill"], "removes the copy, and drills again", Cure.Nothing, FinishedBy("RestoreDrill"), AllowsDrills),

        new(["RestoreData"], "restores what is left", Cure.LostData,
            DroppedBy("RestoreData").If("it restores all those indices under the same names", Overlaps.CoversTheRestore),
            AllowsRolls),

        new(["MoveIn"], "finishes the round", Cure.Nothing,
            FinishedBy("MoveIn").If("it is a later round of that move", Overlaps.IsALaterRound),
            Refuses("MoveIn").If("it would follow a last round that has begun to allow writes", Overlaps.MeetsTheRelease),
            DroppedBy("MoveIn").If("it is any other round of that move, or gives it up", Overlaps.IsTheSameMove),
            AllowsRolls),

        Login("Application"),
        Login("Reader"),
        Login("Shipper"),
        Login("Monitoring"),

        // New volumes beside the flag of a cluster that has formed would never form one.
        new(["Destroy"], "goes on", Cure.Everything,
            Refuses("ProvisionInfra", "Destroy").If("all data is being deleted", Overlaps.MeetsTheDeletion),
            FinishedBy("Destroy"), DroppedBy("RollService"), Allows(Gentle)),
    ];

    /// <param name="arriving">The arriving command with its options. Each stage of a deployment arrives by itself.</param>
    public static Meeting Meet(Advice arriving, WorkRecord earlier)
    {
        if (earlier.Is(arriving)) return Meeting.Resumes;

        MeetingRule[] rules = [.. KindOf(earlier)?.Rules ?? [], .. ForAnyWork];
        return rules.FirstOrDefault(rule => rule.Applies(arriving, earlier))?.Meeting ?? Meeting.Waits;
    }

    public static Cure CureOf(WorkRecord work) => KindOf(work)?.Cures ?? Cure.Nothing;

    private static WorkKind? KindOf(WorkRecord work) => Table.FirstOrDefault(kind => kind.Commands.Contains(work.Command));

    /// <summary>Half a login, or half a rotation, does not say which of the two users the clients have.</summary>
    private static WorkKind Login(string command) => new([command], "finishes the same change", Cure.Nothing,
        Refuses(command).If("it rotates or retires that login", Overlaps.RotatesTheLogin),
        DroppedBy(command).If("it removes that login, or sets it outside a rotation", Overlaps.ReplacesTheLogin),
        AllowsDrills);

    private static MeetingRule FinishedBy(string command) => new(Meeting.Resumes, [command]);

    private static MeetingRule DroppedBy(string command) => new(Meeting.Drops, [command]);

    private static MeetingRule Refuses(params string[] commands) => new(Meeting.Waits, commands);

    private static MeetingRule Allows(string[] commands) => new(Meeting.Leaves, commands);
}
