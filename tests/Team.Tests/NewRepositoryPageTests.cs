namespace Team.Tests;

/// <summary>Runs the commands of each page in <c>docs/tasks</c> in a shell, in a repository created by the <c>New</c> target.</summary>
[Trait(Tier.Name, Tier.Scheduled)]
[Trait("Weight", "8")]
[Trait("Fixture", nameof(NewRepositoryPageTests))]
public sealed class NewRepositoryPageTests(Workstation desk) : IClassFixture<Workstation>
{
    private const string Team = "search";

    public static TheoryData<string> Pages => [.. TaskPage.Names];

    [Theory]
    [MemberData(nameof(Pages))]
    public async Task Page_FollowedAsWritten_PrintsWhatItShows(string name)
    {
        if (!Directory.Exists(desk.At(Team))) await CreateRepositoryAsync();
        try
        {
            await new TaskPage(desk.At(Team), RunAsync).FollowAsync(name);
        }
        finally
        {
            foreach (var profile in Directory.GetDirectories(desk.At($"{Team}/.nuke/temp/local")))
                await desk.RunAsync(Team, $"./build.sh LocalDown --forget --profile {Path.GetFileName(profile)}");

            await desk.RunAsync(Team, "git checkout -q . && git clean -qfd");
        }
    }

    private async Task CreateRepositoryAsync()
    {
        await desk.CloneAsync();
        await desk.RunAsync("quorum", $"./build.sh New --new-folder ../{Team}");
        await desk.RunAsync(Team, """
            git init -q && git add -A
            git -c user.name=t -c user.email=t@example.org commit -q --no-gpg-sign -m all
            """);
    }

    /// <summary>Runs a build command without LOCAL_PORT, so that each cluster's embedded AWS uses the port from its own profile.</summary>
    private async Task<(bool, string)> RunAsync(string line)
    {
        var run = await desk.TryAsync(Team, $"unset LOCAL_PORT; set -f; ./build.sh {line}");
        return (run.ExitCode == 0, run.All);
    }
}
