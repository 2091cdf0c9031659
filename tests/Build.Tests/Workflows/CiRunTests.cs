namespace Build.Tests.Workflows;

/// <summary>Runs the real <c>.ci/run</c>, with stub scripts in place of the programs that it starts.</summary>
public sealed class CiRunTests
{
    private const string AnalyzersScript = ".github/scripts/enable-analyzers.sh";
    private const string PassingBuild = "echo \"ran $*\"; echo '2 passed, 0 failed, 1 skipped'", WorkingEngine = "shift; exec \"$@\"";

    [Theory]
    [InlineData(PassingBuild, WorkingEngine, "8 passed, 0 failed")]
    [InlineData(PassingBuild, "echo 'the engine did not start'; exit 1", "6 passed, 1 failed")]
    [InlineData(PassingBuild, "exit 0", "6 passed, 1 failed")]
    [InlineData(PassingBuild, "echo 'there is no fixture'; exit 3", "6 passed, 0 failed")]
    [InlineData($"{PassingBuild}; [ $1 != TestScenarios ]", WorkingEngine, "8 passed, 1 failed")]
    [InlineData("echo 'The build does not compile.'; exit 1", WorkingEngine, "0 passed, 1 failed")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Part_ThatFailsOrRunsNothing_MakesTheRunRed(string build, string engineScript, string counts)
    {
        var run = await RunAsync(build, engineScript);

        Assert.EndsWith($"\n{counts}\n", run.Output, StringComparison.Ordinal);
        Assert.Equal(counts.EndsWith(" 0 failed", StringComparison.Ordinal), run.ExitCode == 0);
    }

    [Theory]
    [InlineData("trials-2", WorkingEngine, "2 passed, 0 failed")]
    [InlineData("trials-2", "echo 'there is no fixture'; exit 3", "0 passed, 1 failed")]
    [InlineData("other-machine", "exit 3", "3 passed, 0 failed")]
    [InlineData("tests-1", "exit 3", "2 passed, 0 failed")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task ScheduledPart_ThatNeedsRealNodes_IsRedWithoutThem(string part, string engineScript, string counts) =>
        Assert.EndsWith($"\n{counts}\n", (await RunAsync(PassingBuild, engineScript, "scheduled", part)).Output, StringComparison.Ordinal);

    [Fact]
    public async Task ScheduledPart_ThatDoesNotExist_IsRefusedWithTheKnownOnes()
    {
        var run = await RunAsync(PassingBuild, WorkingEngine, "scheduled", "trials-99");

        Assert.Equal((64, ""), (run.ExitCode, run.Output));
        Assert.Contains("tests-1 tests-2", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ci.yml")]
    [InlineData("long-tests.yml", "scheduled")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Tier_OnAWorkstationAndOnGitHub_RunsTheSameCommands(string workflow, params string[] arguments)
    {
        var run = await RunAsync(PassingBuild, WorkingEngine, arguments);

        var executed = run.Lines.Where(line => line.StartsWith("ran ", StringComparison.Ordinal)).Select(line => line[4..]).ToList();
        Assert.NotEmpty(executed);
        // The test folder is not a git clone, so .ci/run skips the formatting check.
        Assert.Equal(CommandsOf(workflow).Except(["TestFormat"]).Order(), executed.Order());
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Run_OfACommitOrScheduled_HasTheAnalyzersOrANewSeed()
    {
        const string seedPrintingBuild = """echo "seed [${QUORUM_SEED:-}] $(ls .nuke/temp)"; echo '1 passed, 0 failed'""";

        Assert.Contains("seed [] analyzers", (await RunAsync(seedPrintingBuild, WorkingEngine)).Lines);
        Assert.Matches(@"seed \[\d+\]", (await RunAsync(seedPrintingBuild, WorkingEngine, "scheduled", "samples")).Output);
        Assert.Contains($"run: {AnalyzersScript}", File.ReadAllText(Path.Combine(ProcessRun.Repository, ".github", "workflows", "ci.yml")));
    }

    /// <summary>Returns the build commands that a workflow runs, with one entry for each part of a job's matrix.</summary>
    private static IEnumerable<string> CommandsOf(string workflow)
    {
        const string buildPrefix = "exec ./build.sh ";
        var jobs = Yaml.Parse(File.ReadAllText(Path.Combine(ProcessRun.Repository, ".github", "workflows", workflow)))["jobs"];
        return from job in jobs.Entries
               from part in job.Value["strategy"]["matrix"]["part"].Items.Select(part => part.Text).DefaultIfEmpty("")
               from run in job.Value["steps"].Items.Select(step => step["run"].Text ?? "")
               where run.StartsWith(buildPrefix, StringComparison.Ordinal)
               select run[buildPrefix.Length..].Replace("\"", "").Replace("$PART", part).Replace(" $COMPLETE", "");
    }

    private static async Task<ProcessResult> RunAsync(string buildScript, string engineScript, params string[] arguments)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "The script is for bash.");
        using var folder = new TemporaryFolder();
        folder.Write(".ci/run", File.ReadAllText(Path.Combine(ProcessRun.Repository, ".ci", "run")));
        folder.Write(".ci/install-tools", "");
        folder.Write(".github/scripts/install-provider.sh", "");
        folder.Write(".github/scripts/install-opensearch.sh", "");
        folder.Write(".github/scripts/install-boot-disk.sh", "");
        folder.Write(AnalyzersScript, File.ReadAllText(Path.Combine(ProcessRun.Repository, AnalyzersScript)));
        folder.Write("build.sh", buildScript);
        folder.Write(".github/scripts/other-machine.sh", "echo '3 passed, 0 failed'");
        folder.Write("tests/containers/with-engine", engineScript);
        ProcessRun.Must("chmod", "-R", "+x", folder.Path);

        return await ProcessRun.RunAsync(ProcessRun.Start("bash", folder.Path, [".ci/run", .. arguments], null));
    }
}
