using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Build.Tests.Workflows;

/// <summary>Runs a build that has targets of a team's own.</summary>
public sealed class TeamTargetTests
{
    private const string Code = """
        class Build : QuorumBuild
        {
            public static int Main() => Run<Build>(build => build.Deploy);

            Target Freeze => _ => _
                .After<IProvisionInfra>(stage => stage.ProvisionInfra)
                .DependentFor<IRollService>(stage => stage.RollService)
                .Executes(() => FailIfListed("Freeze"));

            Target Announce => _ => _
                .TriggeredBy<ISmokeTestCluster>(stage => stage.SmokeTestCluster)
                .Executes(() => FailIfListed("Announce"));

            static void FailIfListed(string target)
            {
                if (Environment.GetEnvironmentVariable("FAILING") == target) throw new Exception("Nobody deploys today");
            }
        }
        """;

    private const string CleaningCode = """
        class Build : QuorumBuild
        {
            public static int Main() => Run<Build>(build => build.Release);

            Target Release => _ => _.DependsOn(Deploy).Executes(() => File.Delete(RootDirectory / "release.txt"));

            Target Clean => _ => _
                .DependentFor<IBuildImage>(stage => stage.BuildImage)
                .DependentFor<IPlan>(plan => plan.Plan)
                .Executes(() => File.Delete(RootDirectory / "clean.txt"));
        }
        """;

    private const string ReadingCode = """
        partial class Build
        {
            [Parameter] readonly string? Ticket;

            Target Lint => _ => _.Executes(() => Console.WriteLine($"watch {((IInspect)this).Watch}"));

            Target Audit => _ => _.Requires(() => Ticket).TriggeredBy<IPlan>(plan => plan.Plan).Executes(() => { });

            Target Show => _ => _.Executes(async () =>
                Console.WriteLine($"{CurrentRun.Profile} {(await CurrentRun.ReadStackOutputsAsync())["logGroup"]} {CurrentRun.Image}"));
        }
        """;

    private const string WritingCode = """
        using System.Net.Http.Json;

        partial class Build
        {
            Target Write => _ => _.Executes(async () =>
            {
                using var cluster = await CurrentRun.ConnectAsync("elastic");
                await cluster.PostAsJsonAsync("_search", new { });
                await PauseAsync("read", 1);
                await Task.WhenAll(cluster.PutAsJsonAsync("a", new { }), cluster.PutAsJsonAsync("b", new { }));
                await PauseAsync("written", 2);
            });

            Target Load => _ => _.DependsOn(Write).Executes(() => PauseAsync("ended", 3));

            static async Task PauseAsync(string state, int step)
            {
                Console.WriteLine(state);
                while (!File.Exists(RootDirectory / $".nuke/temp/step-{step}")) await Task.Delay(20);
            }
        }
        """;

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    [Trait("Weight", "10")]
    public async Task Target_RunAlone_GetsAnyOptionAndTheSettingsOnlyIfItAsks()
    {
        await using var lab = await Lab.OpenAsync(Shape.Deployed, LabMode.Process);
        var build = new CompiledBuild(lab.Copy);
        build.CompileBuildWith(ReadingCode);

        var lint = await build.TryRunAsync("Lint", "--watch", "--zone-count", "2");
        var show = await build.TryRunAsync("Show");
        var refusedShow = await build.TryRunAsync("Show", "--zone-count", "2");
        var withoutTicket = await build.TryRunAsync("Plan", "--json");

        Assert.Equal((0, "watch True"), (lint.ExitCode, lint.Output.Trim()));
        Assert.Matches("Lint +Done", lint.Error);
        Assert.Equal($"local /quorum/{Lab.ClusterName}/elasticsearch", show.Output.Trim());
        Assert.Equal(255, refusedShow.ExitCode);
        Assert.Contains("ZoneCount = 2", refusedShow.All);
        Assert.Equal((255, "bad-input"), (withoutTicket.ExitCode, $"{JsonNode.Parse(withoutTicket.Output)!["failureKind"]}"));
        Assert.Contains("Ticket", $"{JsonNode.Parse(withoutTicket.Output)!["failure"]}");
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    [Trait("Weight", "10")]
    public async Task Target_HoldsTheLockFromItsFirstWriteUntilItEnds()
    {
        await using var lab = await Lab.OpenAsync(Shape.Deployed, LabMode.Process);
        new CompiledBuild(lab.Copy).CompileBuildWith(WritingCode);
        var start = lab.Copy.StartOf(null, ["Load"]);
        start.ArgumentList[0] = lab.PathOf("build/bin/Debug/_build.dll");
        var isLocked = new List<bool>();

        var run = await ProcessRun.RunAsync(start, ("read", ProbeAsync), ("written", ProbeAsync), ("ended", ProbeAsync));

        Assert.True(run.ExitCode == 0, run.All);
        Assert.Equal([false, true, false], isLocked);
        Assert.Contains("  Write  completed", (await lab.MustAsync("History")).Output);

        async Task ProbeAsync(int _)
        {
            isLocked.Add((await lab.StatusAsync()).IsBeingChanged);
            lab.Copy.Write($".nuke/temp/step-{isLocked.Count}", "");
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Target_ThatIsMistyped_ReplacesOnlyTheRunsFile()
    {
        string[] earlier = ["artifacts/report.html", "artifacts/pulumi.log", "artifacts/RollService.json"];
        await using var copy = new RepositoryCopy();
        foreach (var file in earlier) copy.Write(file, "earlier");

        var run = await copy.RunAsync("Stauts");

        Assert.Equal(255, run.ExitCode);
        Assert.All(earlier, file => Assert.True(File.Exists(copy.At(file)), file));
        Assert.Equal("bad-input", $"{JsonNode.Parse(File.ReadAllText(copy.At("artifacts/run.json")))!["failureKind"]}");
    }

    [Theory]
    [InlineData("Deploy --dry-run", "", "Skipped: Clean")]
    [InlineData("--dry-run", "", "Skipped: Clean, Release")]
    [InlineData("Release --dry-run", "release.txt", "Skipped: Clean")]
    [InlineData("Plan", "clean.txt", "")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Target_InADryRun_RunsOnlyIfTheCommandLineNamesIt(string arguments, string deleted, string skipped)
    {
        string[] files = ["clean.txt", "release.txt"];
        await using var copy = new RepositoryCopy();
        copy.Configure(("LocalPort", $"{copy.Port}"), ("LocalRuntime", "simulated"));
        foreach (var file in files) copy.Write(file, "");
        var build = new CompiledBuild(copy);
        build.CompileBuild(CleaningCode);

        var output = await build.RunAsync(arguments.Split(' '));

        Assert.Equal(deleted, string.Join(' ', files.Where(file => !File.Exists(copy.At(file)))));
        Assert.Equal(skipped, Regex.Match(output, @"Skipped: [\w, ]*").Value);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Target_ThatFailsBeforeTheRollOrAfterTheSmokeTest_IsNamedByEveryReport()
    {
        await using var lab = await Lab.OpenAsync(Shape.Empty, LabMode.Process);
        var build = new CompiledBuild(lab.Copy);
        build.CompileBuild(Code);

        foreach (var target in (string[])["Freeze", "Announce"])
        {
            var (summary, outputs) = (lab.PathOf($"{target}.md"), lab.PathOf($"{target}.txt"));
            var job = new Dictionary<string, string?>
            {
                ["FAILING"] = target,
                ["GITHUB_ACTIONS"] = "true",
                ["GITHUB_STEP_SUMMARY"] = summary,
                ["GITHUB_OUTPUT"] = outputs,
            };

            var run = await build.TryRunAsync(job, "Deploy");

            Assert.Equal(255, run.ExitCode);
            var reports = new[] { summary, outputs, lab.PathOf("artifacts/report.html") }.Select(File.ReadAllText).Append(run.Output);
            Assert.All(reports, report => Assert.Matches($"(?s){target} failed.*Nobody deploys today", report));
            Assert.StartsWith("## ❌", File.ReadAllText(summary));
            Assert.Matches("result<<.*\nfailed\n", File.ReadAllText(outputs));
        }
    }
}
