namespace Quorum.Stories.Deploy;

/// <summary>The pages of <c>docs/tasks</c> in memory. Team.Tests follows the same pages in a repository from <c>New</c>.</summary>
[FromNothing]
public sealed class TaskPageTests : Story
{
    /// <summary>Each commit plays a third of the pages in Test.</summary>
    public static IEnumerable<TheoryDataRow<string>> Pages => TaskPage.Names.Select(
        (name, row) => new TheoryDataRow<string>(name).WithTrait(Tier.Name, Tier.InTurn(Tier.Test, row, 3, Tier.Ci)));

    [Theory]
    [MemberData(nameof(Pages))]
    public Task Page_FollowedAsWritten_PrintsWhatItShows(string name) => new TaskPage(Lab.Root, RunAsync).FollowAsync(name);

    private async Task<(bool, string)> RunAsync(string line)
    {
        var run = await Lab.RunAsync([.. PrintedAdvice.Words(line).Select(word => word.Trim('"'))]);
        return (run.Succeeded, run.Output);
    }
}
