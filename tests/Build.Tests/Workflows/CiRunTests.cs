namespace Build.Tests.Workflows;

/// <summary>The real <c>.ci/run</c>, with scripts in the place of what it starts.</summary>
public sealed class CiRunTests
{
    private const string Passes = "echo \"ran $*\"; echo '2 passed, 0 failed, 1 skipped'", Starts = "shift; exec \"$@\"";

    [Theory]
    [InlineData(Passes, Starts, "8 passed, 0 failed")]
    [InlineData(Passes, "echo 'the engine did not start'; exit 1", "6 passed, 1 failed")]
    [InlineData(Passes, "exit 0", "6 passed, 1 failed")]
    [InlineData(Passes, "echo 'there is no fixture'; exit 3", "6 passed, 0 failed")]
    [InlineData($"{Passes}; [ $1 != TestScenarios ]", Starts, "8 passed, 1 failed")]
    [InlineData("echo 'The build does not compile.'; exit 1", Starts, "0 passed, 1 failed")]
    public async Task Part_ThatFailsOrRunsNothing_MakesTheRunRed(string build, string engine, string counts)
    {
        var run = await RunAsync(build, engine);

        Assert.EndsWith($"\n{counts}\n", run.Output, StringComparison.Ordinal);
        Assert.Equal(counts.EndsWith(" 0 failed", StringComparison.Ordinal), run.ExitCode == 0);
    }

    [Theory]
    [InlineData("ci.yml", "Test, TestScenarios, TestContainers --trials ci, Rehearse --interruptions all")]
    [InlineData("scheduled.yml", "TestScheduled, TestContainers --trials scheduled", "scheduled")]
    public async Task Tier_AtADeskAndOnGitHub_IsPlayedByTheSameCommands(string workflow, string commands, params string[] arguments)
    {
        var run = await RunAsync(Passes, Starts, arguments);

        var played = run.Lines.Where(line => line.StartsWith("ran ", StringComparison.Ordinal)).Select(line => line[4..]).ToList();
        var steps = File.ReadAllText(Path.Combine(ProcessRun.Repository, ".github", "workflows", workflow));
        Assert.Equal(commands, string.Join(", ", played));
        Assert.All(played, command => Assert.Contains($"run: exec ./build.sh {command}\n", steps, StringComparison.Ordinal));
    }

    private static async Task<ProcessResult> RunAsync(string build, string engine, params string[] arguments)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "The script is for bash.");
        using var folder = new TemporaryFolder();
        folder.Write(".ci/run", File.ReadAllText(Path.Combine(ProcessRun.Repository, ".ci", "run")));
        folder.Write(".ci/install-tools", "");
        folder.Write(".github/scripts/install-provider.sh", "");
        folder.Write("build.sh", build);
        folder.Write("tests/containers/with-engine", engine);
        ProcessRun.Must("chmod", "-R", "+x", folder.Path);

        return await ProcessRun.RunAsync(ProcessRun.Start("bash", folder.Path, [".ci/run", .. arguments], null));
    }
}
