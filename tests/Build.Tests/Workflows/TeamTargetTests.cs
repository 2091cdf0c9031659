using Build.Tests.Documents;

namespace Build.Tests.Workflows;

/// <summary>Runs a team's build in which one of the team's own targets fails.</summary>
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
