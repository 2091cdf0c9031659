namespace Quorum.Rollout;

/// <summary>What stands in the way, or why a roll ended.</summary>
/// <param name="Name">Stable name in kebab case, e.g. <c>copy-outside-set</c>.</param>
/// <param name="Text">One sentence that names the slot, shard or number in question.</param>
/// <param name="WayOut">What a person can do about it, with the command or call.</param>
internal sealed record Finding(string Name, string Text, string WayOut)
{
    /// <summary>Stands before an option in a way out. A rule names no target: the roll may be a deployment or the way back.</summary>
    public const string RunAgainWith = "repeat the command with";

    /// <summary>How long a roll waits for it to pass; zero: waiting cannot help.</summary>
    public TimeSpan Patience { get; init; }

    /// <summary>It passes when a recovery or a snapshot ends, so its patience counts from the last byte that moved.</summary>
    internal bool AwaitsWork { get; init; }

    /// <summary>A run that is out of time has seen the work that it waited for make progress.</summary>
    internal bool HasProgressed { get; init; }
}
