using System.Text.RegularExpressions;
using Quorum.Foundation;

namespace Quorum.Scenarios.Operations.Roll;

/// <summary>Follows the next step that an error suggests, like a user who copies it from the terminal.</summary>
internal static partial class SuggestedSteps
{
    /// <returns>The arguments of each suggested command, except Docs commands.</returns>
    public static IReadOnlyList<string[]> Commands(this StageException failure) => PrintedAdvice.AllCommands(failure.Remedy.ToString());

    /// <returns>The arguments of each command that a failed run has suggested, except Docs commands.</returns>
    public static IReadOnlyList<string[]> Commands(this StageOutcome failure) => PrintedAdvice.AllCommands(string.Join('\n', failure.Next));

    /// <summary>Runs the first printed command. It must succeed.</summary>
    public static Task<LabRun> FollowAsync(this Lab lab, StageException failure) => lab.MustAsync(failure.Commands()[0]);

    public static Task<LabRun> FollowAsync(this Lab lab, StageOutcome failure) => lab.MustAsync(failure.Commands()[0]);

    public static Task<LabRun> FollowAsync(this Lab lab, LabRun failure) =>
        lab.MustAsync(PrintedAdvice.First(failure.Output)!.Commands[0]);

    /// <summary>Sends the printed request to Elasticsearch.</summary>
    public static async Task SendAsync(this Lab lab, StageOutcome failure)
    {
        var request = Assert.Single(Request().Matches(string.Join('\n', failure.Next)));
        using var http = await lab.HttpAsync();
        using var answer = await http.PutAsync(
            request.Groups["path"].Value, new StringContent(request.Groups["body"].Value, null, "application/json"));
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }

    [GeneratedRegex(@"PUT (?<path>/\S+) (?<body>\{.*\})")]
    private static partial Regex Request();
}
