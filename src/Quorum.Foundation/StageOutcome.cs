namespace Quorum.Foundation;

/// <summary>
/// What one stage did, for the summary table, <c>artifacts/&lt;stage&gt;.json</c>, the GitHub step summary and the HTML report.
/// </summary>
/// <param name="Stage">Target name, e.g. <c>BuildImage</c>.</param>
/// <param name="Facts">Ordered name → value pairs: tag, digest, revision, counts. Never a secret.</param>
/// <param name="Next">Commands a person would run next; empty when there is nothing to say.</param>
internal sealed record StageOutcome(
    string Stage,
    StageResult Result,
    string Summary,
    IReadOnlyList<KeyValuePair<string, string>> Facts,
    DateTimeOffset Started,
    TimeSpan Duration,
    Remedy Next)
{
    /// <summary>Name of a fact that is no failure and that somebody should read; GitHub shows it as a warning.</summary>
    public const string Warning = "warning";

    /// <summary>The parts of the work that could not be done, but did not stop the rest. The run fails for them at its end.</summary>
    internal IReadOnlyList<Problem> Undone { get; private init; } = [];

    public static StageOutcome Unchanged(string stage, string summary, params (string Name, string Value)[] facts) =>
        new(stage, StageResult.Unchanged, summary, Pairs(facts), default, default, Remedy.None);

    public static StageOutcome Changed(string stage, string summary, params (string Name, string Value)[] facts) =>
        new(stage, StageResult.Changed, summary, Pairs(facts), default, default, Remedy.None);

    /// <summary>In a dry run: the summary says what the stage would change.</summary>
    public static StageOutcome Planned(string stage, string summary, params (string Name, string Value)[] facts) =>
        new(stage, StageResult.Planned, summary, Pairs(facts), default, default, Remedy.None);

    /// <summary>The same with one more fact.</summary>
    public StageOutcome With(string name, string value) => With(KeyValuePair.Create(name, value));

    /// <summary>The same with more facts.</summary>
    public StageOutcome With(params KeyValuePair<string, string>[] facts) => this with { Facts = [.. Facts, .. facts] };

    /// <summary>Returns this outcome with more steps to take next.</summary>
    internal StageOutcome Advising(Remedy next) => this with { Next = Next.Then(next) };

    /// <summary>Returns this outcome with more warnings, whose remedies become steps to take next.</summary>
    internal StageOutcome Warn(params IEnumerable<Problem> warnings) =>
        warnings.Aggregate(this, (outcome, warning) => outcome.With(Warning, warning.What).Advising(warning.Remedy));

    internal StageOutcome Warn(IEnumerable<string> warnings) => Warn(warnings.Select(what => Problem.Warning(what)));

    internal StageOutcome Warn(string what, Remedy? remedy = null) => Warn(Problem.Warning(what, remedy));

    /// <summary>Returns this outcome with more problems. Those that are not warnings are added to <see cref="Undone"/>.</summary>
    internal StageOutcome WithProblems(params IEnumerable<Problem?> problems)
    {
        var byIsWarning = problems.OfType<Problem>().DistinctBy(problem => problem.What).ToLookup(problem => problem.IsWarning);
        return Warn(byIsWarning[true]) with { Undone = [.. Undone, .. byIsWarning[false]] };
    }

    /// <summary>Returns the outcome of a command that has ended. The steps that finish its work come before any other advice.</summary>
    internal StageOutcome Concluded() =>
        Problem.ToException(Undone) is { } undone ? this with { Result = StageResult.Incomplete, Next = undone.Remedy.Then(Next) } : this;

    private static KeyValuePair<string, string>[] Pairs((string Name, string Value)[] facts) =>
        [.. facts.Select(fact => KeyValuePair.Create(fact.Name, fact.Value))];
}

/// <summary><see cref="Done"/> is the success of a team's own target, of which Quorum cannot know whether it changed something.</summary>
internal enum StageResult { Unchanged, Changed, Failed, Planned, Done, Incomplete }
