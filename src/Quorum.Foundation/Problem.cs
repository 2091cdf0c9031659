namespace Quorum.Foundation;

/// <summary>A problem and what to do about it. A problem stops the command unless it is marked as a warning.</summary>
/// <remarks>Its public properties are fields of <c>Status --json</c>.</remarks>
internal record Problem(string What, Remedy Remedy)
{
    /// <summary>Whether the problem is only a warning, which does not stop the command.</summary>
    internal virtual bool IsWarning { get; init; }

    /// <summary>The exception that caused this problem, if any. It is kept so that it can be rethrown with its type and details.</summary>
    internal StageException? Cause { get; private init; }

    public static Problem Warning(string message, Remedy? remedy = null) => new(message, remedy ?? Remedy.None) { IsWarning = true };

    public static Problem? Of(StageException? refusal) => refusal is null ? null : new(refusal.Message, refusal.Remedy) { Cause = refusal };

    /// <summary>Runs code that throws when it refuses its input, such as a parser, and returns the refusal.</summary>
    public static Problem? OfRefused(Action read)
    {
        try
        {
            read();
            return null;
        }
        catch (StageException refusal)
        {
            return Of(refusal);
        }
    }

    /// <summary>Combines all problems that are not warnings into one exception. Returns null if there are none.</summary>
    public static StageException? ToException(IEnumerable<Problem?> problems)
    {
        var refusals = problems.OfType<Problem>().Where(problem => !problem.IsWarning).DistinctBy(problem => problem.What).ToList();
        if (refusals is []) return null;
        if (refusals is [{ Cause: { } only }]) return only;

        var message = string.Join('\n', refusals.Select(refusal => refusal.What));
        return new(message, Remedy.Join(refusals.Select(refusal => refusal.Remedy)));
    }

    public StageException ToException() => Cause ?? new(What, Remedy);

    public override string ToString() => What;
}
