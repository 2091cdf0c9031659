namespace Quorum.Rollout.Planning;

/// <summary>The values of <see cref="PlannedStep.What"/>, which are API.</summary>
internal static class PlannedAction
{
    public const string Start = "start";
    public const string Await = "await";
    public const string Create = "create";
    public const string Canary = "canary";
    public const string Restart = "restart";
    public const string Repair = "repair";
    public const string Replace = "replace";
    public const string Tidy = "tidy";
}
