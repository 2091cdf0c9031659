using Quorum.Foundation;

namespace Quorum.Base.Running.Unfinished;

/// <summary>
/// Lists every command that can be left unfinished, with rules for how a later command handles that unfinished work. The first matching
/// rule wins. If no rule matches, the later command is refused, so a newly written command must be added here.
/// </summary>
internal static class UnfinishedWorkRules
{
    /// <summary>The commands that recover data or nodes. Unfinished work must never block them.</summary>
    private static readonly string[] RecoveryCommands = ["RenewCertificates", "RestoreData", "Snapshot", "StartSlots", "WipeSlot"];

    /// <summary>The commands that restart no node.</summary>
    private static readonly string[] NonRestartingCommands =
        ["PushToEcr", "ProvisionInfra", "Smoke", "Application", "Reader", "Shipper", "Monitoring", "RestoreDrill", "MoveIn"];

    private static readonly string[] RollingCommands =
        ["RollService", "Rollback", "RefreshInstances", "Restart", "RenewDue", "RotateSecrets"];

    /// <summary>
    /// The rule for most interrupted commands: the user may still run rolling restarts, and commands that restart no node. Drill is
    /// refused, because it would break a node on purpose in a half-changed cluster.
    /// </summary>
    private static readonly WorkHandlingRule AllowsRolls = Allows([.. NonRestartingCommands, .. RollingCommands]);

    private static readonly WorkHandlingRule AllowsDrills = Allows([.. NonRestartingCommands, .. RollingCommands, "Drill"]);

    /// <summary>
    /// The fallback rules, used if none of the unfinished command's own rules matches. They also cover unknown commands from a newer
    /// release.
    /// </summary>
    private static readonly WorkHandlingRule[] FallbackRules = [SupersededBy("Destroy"), Allows(RecoveryCommands)];

    public static IReadOnlyList<WorkKind> Table { get; } =
    [
        new(["Deploy", "RollService"], "deploys what your checkout specifies", FixableProblems.StoppedOrNewSlots,
            FinishedBy("RollService"), SupersededBy("Rollback"), AllowsRolls),

        new(["PushToEcr", "ProvisionInfra"], "repeats that stage from your checkout", FixableProblems.Nothing,
            FinishedBy("RollService"), AllowsRolls),

        new(["Rollback"], "resumes rolling back to the last good revision", FixableProblems.AnySlots,
            FinishedBy("Rollback"), SupersededBy("RollService"), Allows(NonRestartingCommands)),

        new(["RefreshInstances"], "replaces the remaining instances", FixableProblems.StoppedSlots, AllowsRolls),

        new(["Restart"], "restarts the remaining slots", FixableProblems.StoppedSlots, AllowsRolls),

        new(["RenewDue"], "restarts the remaining slots", FixableProblems.StoppedSlots, FinishedBy("RollService"), AllowsRolls),
        new(["RotateSecrets"], "finishes the same rotation", FixableProblems.RotatedSlots, AllowsRolls),

        new(["WipeSlot"], "wipes the slot, unless its node has rejoined the cluster", FixableProblems.WipedSlot, AllowsRolls),

        new(["StartSlots"], "starts the remaining slots", FixableProblems.Nothing, AllowsRolls),

        new(["RenewCertificates"], "restarts the remaining slots", FixableProblems.StoppedSlots, AllowsRolls),

        new(["Drill"], "only repairs the drill's damage", FixableProblems.DrillDamage, AllowsRolls),

        new(["Smoke"], "tests again", FixableProblems.Nothing, AllowsDrills),

        new(["Snapshot"], "takes a new snapshot", FixableProblems.Nothing, FinishedBy("Snapshot"), AllowsDrills),

        new(["RestoreDrill"], "deletes the restored copy, starts over", FixableProblems.Nothing, FinishedBy("RestoreDrill"), AllowsDrills),

        new(["RestoreData"], "restores what is left", FixableProblems.LostData,
            SupersededBy("RestoreData")
                .If("it starts a new restore of all those indices, to the same names", WorkConditions.CoversTheRestore),
            AllowsRolls),

        new(["MoveIn"], "finishes the round", FixableProblems.Nothing,
            FinishedBy("MoveIn").If("it is a later round of the same move", WorkConditions.IsALaterRound),
            Refuses("MoveIn").If("the final round has begun to make the copied indices writable", WorkConditions.HasBegunToAllowWrites),
            SupersededBy("MoveIn").If(
                "you add `--move-give-up`, or omit the unfinished run's `--move-last` or `--move-give-up`", WorkConditions.IsTheSameMove),
            AllowsRolls),

        LoginWorkKind("Application"),
        LoginWorkKind("Reader"),
        LoginWorkKind("Shipper"),
        LoginWorkKind("Monitoring"),

        // If a Destroy was interrupted while deleting all data, it must be finished before the cluster is deployed again. Until then, an
        // SSM parameter still records that the cluster has formed, so nodes on new, empty volumes would never form a new cluster.
        new(["Destroy"], "resumes", FixableProblems.Everything,
            Refuses("ProvisionInfra", "Destroy")
                .If("the unfinished run was deleting all data (otherwise both may run)", WorkConditions.IsDeletingData),
            FinishedBy("Destroy"), SupersededBy("RollService"), Allows(NonRestartingCommands)),
    ];

    /// <param name="newCommand">The new command with its options. Each stage of a deployment is checked separately.</param>
    public static WorkHandling HandlingOf(Advice newCommand, WorkRecord earlier)
    {
        if (earlier.Matches(newCommand)) return WorkHandling.Resumes;

        WorkHandlingRule[] rules = [.. KindOf(earlier)?.Rules ?? [], .. FallbackRules];
        return rules.FirstOrDefault(rule => rule.Applies(newCommand, earlier))?.Handling ?? WorkHandling.IsRefused;
    }

    public static FixableProblems ProblemsFixedBy(WorkRecord work) => KindOf(work)?.Fixes ?? FixableProblems.Nothing;

    private static WorkKind? KindOf(WorkRecord work) => Table.FirstOrDefault(kind => kind.Commands.Contains(work.Command));

    /// <summary>
    /// Returns the rules that apply after a login command, such as Application, was interrupted. Each login has two Elasticsearch users,
    /// and a password rotation moves clients from one to the other. After an interruption, Quorum cannot know which user the clients have,
    /// so it refuses the actions "rotate" and "retire".
    /// </summary>
    private static WorkKind LoginWorkKind(string command) => new([command], "finishes the same change", FixableProblems.Nothing,
        Refuses(command).If("its action is `rotate` or `retire`, for the same login", WorkConditions.RotatesTheLogin),
        SupersededBy(command).If(
            "it removes or changes the same login (only removal abandons a `rotate` or `retire`)", WorkConditions.ReplacesTheLogin),
        AllowsDrills);

    private static WorkHandlingRule FinishedBy(string command) => new(WorkHandling.Resumes, [command]);

    private static WorkHandlingRule SupersededBy(string command) => new(WorkHandling.Supersedes, [command]);

    private static WorkHandlingRule Refuses(params string[] commands) => new(WorkHandling.IsRefused, commands);

    private static WorkHandlingRule Allows(string[] commands) => new(WorkHandling.LeavesUnfinished, commands);
}
