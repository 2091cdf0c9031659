using Quorum.Stories.BadDays;

namespace Quorum.Stories.Interruptions;

/// <summary>A cluster, and a command that has work to do on it.</summary>
/// <param name="Command">What follows <c>./build.sh</c>.</param>
internal sealed record Situation(string Name, string Command)
{
    /// <summary>Changes a green cluster that has the index <see cref="Lab.Books"/> and a snapshot of it.</summary>
    public Func<Lab, Task> SetUp { get; init; } = _ => Task.CompletedTask;

    /// <summary>Nothing is deployed when the command begins.</summary>
    public bool IsNew { get; init; }

    /// <summary>One of these comes between the death and the advice.</summary>
    public string[] Others { get; init; } = ["Deploy", "Snapshot", "Reader --reader-name bob --reader-indices books"];
}
