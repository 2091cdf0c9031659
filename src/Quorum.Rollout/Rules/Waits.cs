namespace Quorum.Rollout.Rules;

/// <summary>How long a roll waits for a rule to hold.</summary>
internal static class Waits
{
    public static readonly Func<Policy, TimeSpan>
        Never = _ => TimeSpan.Zero,
        Briefly = policy => policy.ShortBudget,
        ForRecovery = policy => policy.RecoveryBudget,
        ForBackgroundWork = policy => policy.BackgroundWorkBudget;
}
