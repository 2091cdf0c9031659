namespace Quorum.Scenarios.Pipeline;

/// <summary>
/// Follows the pages in <c>docs/tasks</c> on an in-memory cluster. Team.Tests follows the same pages in a repository created by <c>New</c>.
/// </summary>
[FromNothing]
public sealed class TaskPageTests : LabScenario
{
    /// <summary>CI runs at least a third of the pages for each commit.</summary>
    public static IEnumerable<TheoryDataRow<string>> Pages => TaskPage.Names.Select(
        (name, row) => new TheoryDataRow<string>(name).WithTrait(Tier.Name, Tier.EveryNth(Tier.EveryCommit, row, 3, Tier.Ci)));

    [Theory]
    [MemberData(nameof(Pages))]
    public Task Page_FollowedAsWritten_PrintsWhatItShows(string name) => new TaskPage(Lab.Root, RunAsync).FollowAsync(name);

    private async Task<(bool, string)> RunAsync(string line)
    {
        string[] arguments = [.. PrintedAdvice.SplitArguments(line).Select(word => word.Trim('"'))];
        var run = await Lab.RunAsync(arguments, new() { IsPlainLog = arguments[0] == "Plan" });
        return (run.Succeeded, run.Output);
    }
}
