namespace Team.Tests;

/// <summary>Runs the commands of each page in <c>docs/tasks</c> in a shell, in a repository created by the <c>New</c> target.</summary>
[Trait(Tier.Name, Tier.Scheduled)]
[Trait("Weight", "8")]
[Trait("Fixture", nameof(NewRepositoryPageTests))]
public sealed class NewRepositoryPageTests(Workstation workstation) : IClassFixture<Workstation>
{
    private const string Team = "search";

    public static TheoryData<string> Pages => [.. TaskPage.Names];

    [Theory]
    [MemberData(nameof(Pages))]
    public async Task Page_FollowedAsWritten_PrintsWhatItShows(string name)
    {
        if (!Directory.Exists(workstation.PathOf(Team))) await CreateRepositoryAsync();
        try
        {
            await new TaskPage(workstation.PathOf(Team), RunAsync).FollowAsync(name);
        }
        finally
        {
            foreach (var profile in Directory.GetDirectories(workstation.PathOf($"{Team}/.nuke/temp/local")))
                await workstation.RunAsync(Team, $"./build.sh LocalDown --forget --profile {Path.GetFileName(profile)}");

            await workstation.RunAsync(Team, "git checkout -q . && git clean -qfd");
        }
    }

    private async Task CreateRepositoryAsync()
    {
        await workstation.CloneAsync();
        await workstation.RunAsync("quorum", $"./build.sh New --new-folder ../{Team}");
        await workstation.RunAsync(Team, """
            git init -q && git add -A
            git -c user.name=t -c user.email=t@example.org commit -q --no-gpg-sign -m all
            """);
    }

    /// <summary>Runs a build command without LOCAL_PORT, so that each cluster's embedded AWS uses the port from its own profile.</summary>
    private async Task<(bool, string)> RunAsync(string line)
    {
        var run = await workstation.TryAsync(Team, $"unset LOCAL_PORT; set -f; ./build.sh {line}");
        return (run.ExitCode == 0, run.All);
    }
}
