using Quorum.Rollout.Driving;

namespace Quorum.Rollout.Reporting;

/// <summary>Converts between a roll's end and the field <c>outcome</c> of <c>roll.json</c>, whose values are API.</summary>
internal static class RollOutcome
{
    public const string Completed = "completed";

    private const string NothingToDo = "nothing to do";
    private const string RolledBack = "rolled back";
    private const string Superseded = "superseded";
    private const string Halted = "halted";

    public static string Of(RollResult result) => result.End switch
    {
        RollEnd.Completed => result.ChangedNothing ? NothingToDo : Completed,
        RollEnd.RolledBack => RolledBack,
        RollEnd.Superseded => Superseded,
        _ => Halted,
    };

    /// <returns>Null for an unknown value, which a team's own code can put into a report.</returns>
    public static RollEnd? Parse(string outcome) => outcome switch
    {
        Completed or NothingToDo => RollEnd.Completed,
        RolledBack => RollEnd.RolledBack,
        Superseded => RollEnd.Superseded,
        Halted => RollEnd.Halted,
        _ => null,
    };
}
