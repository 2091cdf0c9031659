namespace Quorum.Rollout.Rules;

/// <summary>A condition for taking a set of slots down.</summary>
/// <param name="Name">Stable name in kebab case; <c>--skip-rules</c> takes it.</param>
/// <param name="BlocksWhen">What it blocks a set for, as a clause for the documentation.</param>
/// <param name="Patience">How long to wait until it holds. Zero: waiting cannot help, halt at once.</param>
/// <param name="Find">
/// What speaks against taking the set down now. What blocks a set must also block every larger one. Finding nothing must be cheap, because
/// a rehearsal does so millions of times.
/// </param>
internal sealed record RollRule(
    string Name, string BlocksWhen, Func<Policy, TimeSpan> Patience, Func<RollView, SlotSet, Obstacle?> Find)
{
    /// <summary>False for a rule without which nothing can be known at all.</summary>
    public bool CanBeSwitchedOff { get; init; } = true;

    /// <summary>See <see cref="Finding.AwaitsWork"/>.</summary>
    internal bool AwaitsWork { get; init; }

    public Finding? Check(RollView view, SlotSet set)
    {
        if (CanBeSwitchedOff && view.Policy.SkipRules is { IsEmpty: false } skipped && skipped.Contains(Name)) return null;
        if (Find(view, set) is not { } found) return null;

        return new Finding(Name, found.Text, found.WayOut)
        {
            Patience = found.IsPassing ? view.Policy.RecoveryBudget : Patience(view.Policy),
            AwaitsWork = AwaitsWork || found.IsPassing,
        };
    }
}

/// <summary>What a rule found, in words; see <see cref="Finding"/>.</summary>
internal sealed record Obstacle(string Text, string WayOut)
{
    /// <summary>It ends with a move or a shrink that is under way, so even a rule that otherwise halts at once waits for it.</summary>
    internal bool IsPassing { get; init; }
}
