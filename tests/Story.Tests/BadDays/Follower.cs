using static Quorum.Testing.PromiseBrokenException;

namespace Quorum.Stories.BadDays;

/// <summary>
/// Somebody who knows nothing of the day. They follow the first advice of <c>Status</c>, and of each command that fails. After a command
/// that succeeds they run <c>Status</c> again, until it advises nothing.
/// </summary>
internal sealed class Follower(Lab lab, BadDay day)
{
    private const string Status = "Status";

    /// <summary>Advice that comes back this often does not help.</summary>
    private const int MostTries = 3;

    private readonly List<string> _followed = [];
    private readonly List<(string Words, Func<Lab, Task> Do)> _byHand = [.. day.ByHand];

    /// <summary>A line of advice that is not followed, because the work is done when it comes.</summary>
    public string? EndsAt { get; init; }

    /// <summary>Runs a command in the place of the lab's administrator, for example with a role.</summary>
    public Func<string, Task<LabRun>>? Run { get; init; }

    /// <returns>The commands that were run.</returns>
    public async Task<IReadOnlyList<string>> FollowAsync()
    {
        var run = await RunAsync(day.Begins);
        while (true)
        {
            if (run.Succeeded && !IsStatus(run.Command)) run = await RunAsync(Status);
            if (PrintedAdvice.First(run.Output, day.PassesOver) is not { } advice)
            {
                Require(run.Succeeded, $"{run.Command} failed, and printed no command");
                return _followed;
            }
            if (advice.Line == EndsAt) return _followed;
            advice.Edit(lab);
            await PrintedEc2Call.MakeAsync(lab, advice.Line);
            foreach (var work in _byHand.FindAll(work => advice.Line.Contains(work.Words, StringComparison.Ordinal)))
            {
                _byHand.Remove(work);
                await work.Do(lab);
            }
            foreach (var command in advice.Commands)
            {
                run = await RunAsync(command);
                if (!run.Succeeded || day.IsForgetful) break;
            }
        }
    }

    private static bool IsStatus(string command) => PrintedAdvice.Words(command)[0] == Status;

    private async Task<LabRun> RunAsync(string command)
    {
        // Status advises itself while only time helps.
        if (IsStatus(command) && _followed is [.., var last] && IsStatus(last)) await lab.PauseAsync();
        else _followed.Add(command);
        Require(IsStatus(command) || _followed.Count(each => each == command) <= MostTries, $"the advice goes round in circles: {command}");
        if (day.BeforeEach is not null) await day.BeforeEach(lab, command);
        return await (Run?.Invoke(command) ?? lab.RunAsync(command));
    }
}
