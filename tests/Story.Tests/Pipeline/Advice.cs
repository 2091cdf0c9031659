using System.Text.RegularExpressions;
using Quorum.Foundation;
using Quorum.Reporting;

namespace Quorum.Pipeline.Tests;

/// <summary>Does what a way out says, as a person who copies it from the terminal.</summary>
internal static partial class Advice
{
    /// <param name="typed">The arguments of the run that failed.</param>
    /// <returns>The arguments of each printed command that does more than show a page.</returns>
    public static IReadOnlyList<string[]> Commands(this StageException failed, params string[] typed) =>
        Commands(NextCommand.For(failed.WayOut, "local", typed));

    public static IReadOnlyList<string[]> Commands(string printed) =>
        [.. Command().Matches(printed).Select(match => Page.Arguments(match.Value))];

    /// <summary>Runs the first printed command with the real build. It must succeed.</summary>
    public static Task<ProcessResult> FollowAsync(this Deployment deployment, StageException failed, params string[] typed) =>
        deployment.RunAsync(failed.Commands(typed)[0]);

    public static Task<ProcessResult> FollowAsync(this Deployment deployment, ProcessResult failed) =>
        deployment.RunAsync(Page.Arguments(Command().Match(failed.All, failed.All.IndexOf("→ ", StringComparison.Ordinal)).Value));

    public static async Task<ProcessResult> RunAsync(this Deployment deployment, params string[] arguments)
    {
        var run = await deployment.Copy.RunWithAsync(null, arguments);
        Assert.True(run.ExitCode == 0, $"{string.Join(' ', arguments)}: {run.All}");
        return run;
    }

    /// <summary>Sends the printed request to Elasticsearch.</summary>
    public static async Task SendAsync(this Deployment deployment, StageException failed)
    {
        var request = Assert.Single(Request().Matches(failed.WayOut));
        using var http = await deployment.HttpAsync();
        using var answer = await http.PutAsync(
            request.Groups["path"].Value, new StringContent(request.Groups["body"].Value, null, "application/json"));
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }

    [GeneratedRegex(@"\./build\.sh(?! Docs)( ([A-Z][A-Za-z]+\b|/[^\s,;]+|--[a-z-]+( [^\s,;-][^\s,;:)]*)?))+")]
    private static partial Regex Command();

    [GeneratedRegex(@"PUT (?<path>/\S+) (?<body>\{.*\})")]
    private static partial Regex Request();
}
