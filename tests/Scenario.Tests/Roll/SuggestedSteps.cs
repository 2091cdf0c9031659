using System.Text.RegularExpressions;
using Quorum.Foundation;
using Quorum.Reporting;

namespace Quorum.Scenarios.Roll;

/// <summary>Follows the next step that an error suggests, like a user who copies it from the terminal.</summary>
internal static partial class SuggestedSteps
{
    /// <param name="typed">The arguments of the run that failed.</param>
    /// <returns>The arguments of each suggested command, except Docs commands.</returns>
    public static IReadOnlyList<string[]> Commands(this StageException failed, params string[] typed) =>
        PrintedAdvice.AllCommands(NextCommand.For(failed.WayOut, Lab.DefaultProfile, typed));

    /// <summary>Runs the first printed command. It must succeed.</summary>
    public static Task<LabRun> FollowAsync(this Lab lab, StageException failed, params string[] typed) =>
        lab.MustAsync(failed.Commands(typed)[0]);

    public static Task<LabRun> FollowAsync(this Lab lab, LabRun failed) =>
        lab.MustAsync(PrintedAdvice.First(failed.Output)!.Commands[0]);

    /// <summary>Sends the printed request to Elasticsearch.</summary>
    public static async Task SendAsync(this Lab lab, StageException failed)
    {
        var request = Assert.Single(Request().Matches(failed.WayOut));
        using var http = await lab.HttpAsync();
        using var answer = await http.PutAsync(
            request.Groups["path"].Value, new StringContent(request.Groups["body"].Value, null, "application/json"));
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }

    [GeneratedRegex(@"PUT (?<path>/\S+) (?<body>\{.*\})")]
    private static partial Regex Request();
}
