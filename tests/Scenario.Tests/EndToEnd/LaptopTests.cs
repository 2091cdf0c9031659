using System.Diagnostics;

namespace Quorum.Scenarios.EndToEnd;

public sealed class LaptopTests
{
    [Fact]
    [Trait("Trial", "laptop")]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task FirstDeploy_WithoutRootOnANearlyFullDisk_PullsItsImageAndPasses()
    {
        // The script has its own timeouts. It inherits this process's environment to find the Docker engine and the compiled build.
        var start = new ProcessStartInfo("bash", ["-c", "tests/desks/laptop 2>&1"])
        {
            WorkingDirectory = ProcessRun.Repository,
            RedirectStandardOutput = true,
        };
        using var script = Process.Start(start)!;
        var output = await script.StandardOutput.ReadToEndAsync();
        await script.WaitForExitAsync();

        Assert.True(script.ExitCode == 0, output);
    }
}
