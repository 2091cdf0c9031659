namespace Quorum.Bench;

/// <summary>Measures the first <c>Deploy</c> in a fresh clone of the last commit.</summary>
internal static class FirstCluster
{
    private const string Heading = "Compile, then `Deploy` 6 simulated nodes";
    private const int TargetSeconds = 20;

    public static async Task RunAsync(Measurements bench)
    {
        using var folder = new TempFolder();
        await bench.Shell.RunAsync("git", "clone", "--quiet", bench.Root, folder["clone"]);
        var shell = bench.Shell with { Folder = folder["clone"] };
        string[] options = ["--local-port", $"{Sandbox.FreePort()}", "--local-runtime", "simulated"];
        try
        {
            var seconds = await Measurements.SecondsAsync(() => BuildAsync("Deploy"));
            bench.Add(new(Heading, "a fresh clone → green", "s", [seconds]) { Aim = TargetSeconds });
        }
        finally
        {
            await BuildAsync("LocalDown", "--forget");
        }

        Task BuildAsync(params string[] arguments) => shell.RunAsync(folder["clone/build.sh"], [.. arguments, .. options]);
    }
}
