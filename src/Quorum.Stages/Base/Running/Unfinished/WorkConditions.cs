using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Base.Running.Unfinished;

/// <summary>The conditions used in <see cref="UnfinishedWorkRules"/>. Each compares a new command with an unfinished command.</summary>
internal static class WorkConditions
{
    /// <summary>
    /// The value that Destroy records before it deletes the cluster's volumes, so that later runs know that the deletion has begun.
    /// </summary>
    public const string DeletingDataMarker = "deleting the data";

    private const string LoginActionOption = "--login-action", MoveLastOption = "--move-last", IndicesOption = "--restore-indices";
    private const string GiveUpOption = "--move-give-up";

    private static readonly string[] MoveOptions = ["--move-from", "--move-indices", "--move-except"];

    public static bool IsDeletingData(Advice _, WorkRecord earlier) => earlier.Goal == DeletingDataMarker;

    public static bool CoversTheRestore(Advice newCommand, WorkRecord earlier)
    {
        if (IsFullRestore(WorkOption.Of(newCommand))) return IsFullRestore(earlier.Options);

        var earlierIndices = JoinedNames.Split(earlier.ValueOf(IndicesOption));
        if (earlierIndices is null || earlier.ValueOf("--restore-features") is not null) return false;

        var requested = JoinedNames.Split(ValueOf(newCommand, IndicesOption)) ?? [];
        return HaveSameValues(newCommand, earlier, "--restore-prefix") && earlierIndices.All(requested.Contains);
    }

    /// <summary>
    /// Returns true if two MoveIn commands migrate the same indices from the same source. A command that abandons the migration
    /// (<c>--move-give-up</c>) also matches if it omits the source or the indices.
    /// </summary>
    public static bool IsTheSameMove(Advice newCommand, WorkRecord earlier) => MoveOptions.All(option =>
        HaveSameValues(newCommand, earlier, option)
        || (ValueOf(newCommand, GiveUpOption) is not null && ValueOf(newCommand, option) is null));

    /// <summary>
    /// Returns true if a new MoveIn command finishes the work of an interrupted one. Both must belong to the same migration. If the
    /// interrupted command had <c>--move-last</c>, the new command must have that option too.
    /// </summary>
    public static bool IsALaterRound(Advice newCommand, WorkRecord earlier)
    {
        var isLast = newCommand.Options.Any(option => option.Name == MoveLastOption);
        var wasLast = earlier.Options?.Any(option => option.Name == MoveLastOption) ?? false;
        return IsTheSameMove(newCommand, earlier) && HaveSameValues(newCommand, earlier, GiveUpOption) && (isLast || !wasLast);
    }

    public static bool HasBegunToAllowWrites(Advice newCommand, WorkRecord earlier) =>
        IsTheSameMove(newCommand, earlier) && !string.IsNullOrEmpty(earlier.Goal);

    public static bool RotatesTheLogin(Advice newCommand, WorkRecord earlier) =>
        IsTheSameLogin(newCommand, earlier) && IsRotationAction(ValueOf(newCommand, LoginActionOption));

    public static bool ReplacesTheLogin(Advice newCommand, WorkRecord earlier)
    {
        var removes = ValueOf(newCommand, LoginActionOption) == "remove";
        return IsTheSameLogin(newCommand, earlier) && (removes || !IsRotationAction(earlier.ValueOf(LoginActionOption)));
    }

    private static bool IsFullRestore(IReadOnlyList<WorkOption>? options) =>
        options?.All(option => option.Name is not (IndicesOption or "--restore-features" or "--restore-prefix")) == true;

    private static bool IsRotationAction(string? action) => action is "rotate" or "retire";

    private static bool IsTheSameLogin(Advice newCommand, WorkRecord earlier) =>
        HaveSameValues(newCommand, earlier, $"--{earlier.Command}-name".ToLowerInvariant());

    private static bool HaveSameValues(Advice newCommand, WorkRecord earlier, params string[] options) =>
        options.All(option => ValueOf(newCommand, option) == earlier.ValueOf(option));

    private static string? ValueOf(Advice command, string option) =>
        WorkOption.Of(command).FirstOrDefault(each => each.Name == option)?.Value;
}
