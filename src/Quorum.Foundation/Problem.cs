namespace Quorum.Foundation;

/// <summary>Something that is wrong, and what to do about it. It is a refusal unless it is marked as a warning.</summary>
/// <remarks>Its public properties are fields of <c>Status --json</c>.</remarks>
internal record Problem(string What, Remedy Remedy)
{
    /// <summary>The work continues, but somebody should read this.</summary>
    internal virtual bool IsWarning { get; init; }

    /// <summary>The exception that this problem came from. Its type and its evidence may decide how the run ends.</summary>
    internal StageException? Cause { get; private init; }

    public static Problem Warning(string what, Remedy? remedy = null) => new(what, remedy ?? Remedy.None) { IsWarning = true };

    public static Problem? Of(StageException? refusal) => refusal is null ? null : new(refusal.Message, refusal.Remedy) { Cause = refusal };

    /// <summary>Runs a check that refuses by an exception, as the released ones do.</summary>
    public static Problem? Of(Action check)
    {
        try
        {
            check();
            return null;
        }
        catch (StageException refusal)
        {
            return Of(refusal);
        }
    }

    /// <summary>Returns one failure that has all the refusals, or null when there are only warnings.</summary>
    public static StageException? Refusal(IEnumerable<Problem?> problems)
    {
        var refusals = problems.OfType<Problem>().Where(problem => !problem.IsWarning).DistinctBy(problem => problem.What).ToList();
        if (refusals is []) return null;
        if (refusals is [{ Cause: { } only }]) return only;

        var message = string.Join('\n', refusals.Select(refusal => refusal.What));
        return new(message, Remedy.Join(refusals.Select(refusal => refusal.Remedy)));
    }

    public override string ToString() => What;
}
