namespace Quorum.Bench;

/// <summary>The first Deploy in a fresh clone of the last commit, and in a repository that New makes from it.</summary>
internal static class FirstCluster
{
    private const string Point = "From nothing to a green cluster, packages cached";
    private const int AimSeconds = 20;

    public static async Task RunAsync(Measurements bench)
    {
        var compose = await bench.ComposeAsync();
        using var folder = new TempFolder();
        await bench.Shell.RunAsync("git", "clone", "--quiet", bench.Root, folder["clone"]);
        await DeployAsync("clone", "fresh clone");
        var made = await Measurements.SecondsAsync(() => BuildAsync("clone", "New", "--new-folder", folder["search"]));
        bench.Add(new(Point, "`New` in that clone: packs Quorum and writes a repository", "s", [made]));
        await DeployAsync("search", "new repository");

        async Task DeployAsync(string repository, string what)
        {
            string[] options = ["--local-port", $"{Server.FreePort()}", "--local-runtime", "simulated"];
            try
            {
                var seconds = await Measurements.SecondsAsync(() => BuildAsync(repository, ["Deploy", .. options]));
                bench.Add(new(Point, $"{what}: compile, then `Deploy` 6 **simulated** nodes", "s", [seconds], Compose.Peer, compose.Values)
                {
                    Aim = AimSeconds,
                    Skipped = compose.WhyNot,
                });
            }
            finally
            {
                await BuildAsync(repository, ["LocalDown", "--forget", .. options]);
            }
        }

        Task BuildAsync(string repository, params string[] words) =>
            (bench.Shell with { Folder = folder[repository] }).RunAsync(folder[$"{repository}/build.sh"], words);
    }
}
