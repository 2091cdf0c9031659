using System.Collections.Concurrent;
using Quorum.Base.Clients.Sharing;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Git;

/// <summary>
/// Remembers what git has printed, so that a run does not start git again for the same question. An answer expires after
/// <see cref="Facts.Lifetime"/>, because the user may commit or switch branches during a long run.
/// </summary>
internal sealed class GitAnswers(IClock clock)
{
    private readonly ConcurrentDictionary<string, (string? Output, DateTimeOffset At)> _answers = [];

    /// <summary>The answers that the running command may use. Null while a command may change the checkout, and between commands.</summary>
    public static AsyncLocal<GitAnswers?> Current { get; } = new();

    public string? GetOrRead(string folder, string[] arguments, Func<string?> read)
    {
        var question = string.Join('\0', [folder, .. arguments]);
        if (_answers.TryGetValue(question, out var known) && clock.Now - known.At < Facts.Lifetime) return known.Output;

        var output = read();
        _answers[question] = (output, clock.Now);
        return output;
    }

    public void Discard() => _answers.Clear();
}
