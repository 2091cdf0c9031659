namespace Quorum.Bench;

/// <summary>
/// Measures the first <c>Deploy</c> in a fresh clone of the last commit, and in a repository that <c>New</c> creates from that clone.
/// </summary>
internal static class FirstCluster
{
    private const string Heading = "Compile, then `Deploy` 6 simulated nodes";
    private const int CloneTargetSeconds = 20, TeamTargetSeconds = 7;

    public static async Task RunAsync(Measurements bench)
    {
        using var folder = new TempFolder();
        await bench.Shell.RunAsync("git", "clone", "--quiet", bench.Root, folder["clone"]);
        await DeployAsync("clone", "a fresh clone → green", CloneTargetSeconds);
        var creationSeconds = await Measurements.SecondsAsync(() => BuildAsync("clone", "New", "--new-folder", folder["search"]));
        bench.Add(new(Heading, "`New` in that clone", "s", [creationSeconds]));
        await DeployAsync("search", "a team's repository → green", TeamTargetSeconds);

        async Task DeployAsync(string repository, string label, int targetSeconds)
        {
            string[] options = ["--local-port", $"{Server.FreePort()}", "--local-runtime", "simulated"];
            try
            {
                var seconds = await Measurements.SecondsAsync(() => BuildAsync(repository, ["Deploy", .. options]));
                bench.Add(new(Heading, label, "s", [seconds]) { Aim = targetSeconds });
            }
            finally
            {
                await BuildAsync(repository, ["LocalDown", "--forget", .. options]);
            }
        }

        Task BuildAsync(string repository, params string[] arguments) =>
            (bench.Shell with { Folder = folder[repository] }).RunAsync(folder[$"{repository}/build.sh"], arguments);
    }
}
