using Quorum.Foundation;

namespace Quorum.Running.Unfinished;

/// <summary>
/// Lists every command that can be left unfinished, with rules for how a later command handles that unfinished work. The first matching
/// rule wins. If no rule matches, the later command is refused, so a newly written command must be added here.
/// </summary>
internal static class AllWorks
{
    /// <summary>The commands that recover data or nodes. Unfinished work must never block them.</summary>
    private static readonly string[] Rescues = ["RenewCertificates", "RestoreData", "Snapshot", "StartSlots", "WipeSlot"];

    /// <summary>The commands that restart no node.</summary>
    private static readonly string[] Gentle =
        ["PushToEcr", "ProvisionInfra", "Smoke", "Application", "Reader", "Shipper", "Monitoring", "RestoreDrill", "MoveIn"];

    private static readonly string[] Rolls = ["RollService", "Rollback", "RefreshInstances", "Restart", "RenewDue", "RotateSecrets"];

    /// <summary>This rule leaves drills out, because a drill must not break a cluster that is half changed.</summary>
    private static readonly MeetingRule AllowsRolls = Allows([.. Gentle, .. Rolls]);

    private static readonly MeetingRule AllowsDrills = Allows([.. Gentle, .. Rolls, "Drill"]);

    /// <summary>The fallback rules, checked after a row's own rules. They also cover unknown commands from a newer release.</summary>
    private static readonly MeetingRule[] ForAnyWork = [DroppedBy("Destroy"), Allows(Rescues)];

    public static IReadOnlyList<WorkKind> Table { get; } =
    [
        new(["Deploy", "RollService"], "deploys what your checkout specifies", Cure.StoppedOrNewSlots,
            FinishedBy("RollService"), DroppedBy("Rollback"), AllowsRolls),

        new(["PushToEcr", "ProvisionInfra"], "deploys what your checkout specifies", Cure.Nothing,
            FinishedBy("RollService"), AllowsRolls),

        new(["Rollback"], "continues to the last good revision", Cure.AnySlots,
            FinishedBy("Rollback"), DroppedBy("RollService"), Allows(Gentle)),

        new(["RefreshInstances"], "replaces the remaining instances", Cure.StoppedSlots, AllowsRolls),

        new(["Restart"], "restarts the remaining slots", Cure.StoppedSlots, AllowsRolls),

        new(["RenewDue"], "restarts the remaining slots", Cure.StoppedSlots, FinishedBy("RollService"), AllowsRolls),
        new(["RotateSecrets"], "finishes the same rotation", Cure.RotatedSlots, AllowsRolls),

        new(["WipeSlot"], "wipes the slot, unless it has joined in the meantime", Cure.WipedSlot, AllowsRolls),

        new(["StartSlots"], "starts the remaining slots", Cure.Nothing, AllowsRolls),

        new(["RenewCertificates"], "restarts the remaining slots", Cure.StoppedSlots, AllowsRolls),

        new(["Drill"], "only repairs the drill's damage", Cure.DrillDamage, AllowsRolls),

        new(["Smoke"], "tests again", Cure.Nothing, AllowsDrills),

        new(["Snapshot"], "takes a new snapshot", Cure.Nothing, FinishedBy("Snapshot"), AllowsDrills),

        new(["RestoreDrill"], "deletes the copy and repeats the drill", Cure.Nothing, FinishedBy("RestoreDrill"), AllowsDrills),

        new(["RestoreData"], "restores what is left", Cure.LostData,
            DroppedBy("RestoreData").If("it restores all the same indices under the same names", Overlaps.CoversTheRestore),
            AllowsRolls),

        new(["MoveIn"], "finishes the round", Cure.Nothing,
            FinishedBy("MoveIn").If("it is a later round of the same move", Overlaps.IsALaterRound),
            Refuses("MoveIn").If("the move's last round has already begun to allow writes", Overlaps.MeetsTheRelease),
            DroppedBy("MoveIn").If("it is any other round of the same move, or abandons the move", Overlaps.IsTheSameMove),
            AllowsRolls),

        Login("Application"),
        Login("Reader"),
        Login("Shipper"),
        Login("Monitoring"),

        // A deletion of all data must finish first. While the bootstrap flag exists, nodes on new volumes never form a cluster.
        new(["Destroy"], "resumes", Cure.Everything,
            Refuses("ProvisionInfra", "Destroy").If("all data is being deleted", Overlaps.MeetsTheDeletion),
            FinishedBy("Destroy"), DroppedBy("RollService"), Allows(Gentle)),
    ];

    /// <param name="arriving">The new command with its options. Each stage of a deployment is checked separately.</param>
    public static Meeting Meet(Advice arriving, WorkRecord earlier)
    {
        if (earlier.Is(arriving)) return Meeting.Resumes;

        MeetingRule[] rules = [.. KindOf(earlier)?.Rules ?? [], .. ForAnyWork];
        return rules.FirstOrDefault(rule => rule.Applies(arriving, earlier))?.Meeting ?? Meeting.Waits;
    }

    public static Cure CureOf(WorkRecord work) => KindOf(work)?.Cures ?? Cure.Nothing;

    private static WorkKind? KindOf(WorkRecord work) => Table.FirstOrDefault(kind => kind.Commands.Contains(work.Command));

    /// <summary>
    /// Returns the rules for a login command. After an interrupted change, it is unknown which of the login's two users the clients use, so
    /// rotating or retiring the login is refused.
    /// </summary>
    private static WorkKind Login(string command) => new([command], "finishes the same change", Cure.Nothing,
        Refuses(command).If("it rotates or retires the same login", Overlaps.RotatesTheLogin),
        DroppedBy(command).If("it removes the same login, or sets it outside a rotation", Overlaps.ReplacesTheLogin),
        AllowsDrills);

    private static MeetingRule FinishedBy(string command) => new(Meeting.Resumes, [command]);

    private static MeetingRule DroppedBy(string command) => new(Meeting.Drops, [command]);

    private static MeetingRule Refuses(params string[] commands) => new(Meeting.Waits, commands);

    private static MeetingRule Allows(string[] commands) => new(Meeting.Leaves, commands);
}
