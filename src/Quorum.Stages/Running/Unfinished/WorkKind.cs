using Quorum.Foundation;

namespace Quorum.Running.Unfinished;

/// <summary>A row of <see cref="AllWorks"/>.</summary>
/// <param name="Commands">The targets under which the work is recorded.</param>
/// <param name="Again">Says in the manual what a second run does.</param>
internal sealed record WorkKind(string[] Commands, string Again, Cure Cures, params MeetingRule[] Rules);

/// <summary>Says what some arriving commands do about an unfinished work.</summary>
internal sealed record MeetingRule(Meeting Meeting, string[] Commands)
{
    /// <summary>Says in the manual when the rule applies. It is null for a rule that always does.</summary>
    public string? Condition { get; private init; }

    private Func<Advice, WorkRecord, bool> Holds { get; init; } = (_, _) => true;

    public MeetingRule If(string condition, Func<Advice, WorkRecord, bool> holds) =>
        this with { Condition = condition, Holds = holds };

    public bool Applies(Advice arriving, WorkRecord earlier) => Commands.Contains(arriving.Target) && Holds(arriving, earlier);
}
