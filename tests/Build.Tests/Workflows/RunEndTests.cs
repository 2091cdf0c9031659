using System.Text.Json.Nodes;

namespace Build.Tests.Workflows;

/// <summary>Ends a Deploy that has a team's own target in every way. Everything that tells the result must agree.</summary>
public sealed class RunEndTests
{
    private const string Code = """
        using System.Net.Http.Json;

        partial class Build
        {
            Target Migrate => _ => _
                .After<ISmokeTestCluster>(stage => stage.SmokeTestCluster)
                .DependentFor(Deploy)
                .Executes(async () =>
                {
                    using var cluster = await CurrentRun.ConnectAsync("elastic");
                    await cluster.PutAsJsonAsync("countries/_doc/fr", new { });
                    Console.WriteLine("migrating");
                    var way = Environment.GetEnvironmentVariable("WAY");
                    if (way == "failure") throw new Exception("The migration has a bug");
                    if (way == "one signal") await Task.Delay(Timeout.Infinite, CurrentRun.Cancellation);
                    if (way == "two signals") await Task.Delay(Timeout.Infinite);
                });
        }
        """;

    private const int Failure = 255, Terminated = 143;
    private const string OwnTarget = "migrating";

    /// <summary>The first words that each stage prints.</summary>
    private static readonly string[] Stages = ["tag: ", "account: ", "local: planning", "es-a1", "cluster: checking"];

    private int _runCount;

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    [Trait("Weight", "30")]
    public Task Deploy_EndedInTheOwnTarget_IsToldAlikeEverywhere() => WithBuildAsync(async lab =>
    {
        await RequireAsync(lab, "success", OwnTarget, (0, null, "completed"));
        await RequireAsync(lab, "failure", OwnTarget, (Failure, "failed", "completed, but Migrate failed"));
        await RequireAsync(lab, "one signal", OwnTarget, (Terminated, "interrupted", "completed, but Migrate was interrupted"));
        await RequireAsync(lab, "two signals", OwnTarget, (Terminated, "interrupted", "completed, but Migrate was interrupted"));

        lab.Copy.Write("cluster/indices/cities.json", """{ "settings": { "number_of_shards": 1 } }""");
        await lab.MustAsync("Deploy");
        lab.Copy.Write("cluster/indices/cities.json", """{ "settings": { "number_of_shards": 2 } }""");
        await RequireAsync(lab, "missing consent", OwnTarget, (Failure, "incomplete", "completed, but a part was left undone"));
    });

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    [Trait("Weight", "40")]
    public Task Deploy_EndedInEachStage_IsToldAlikeEverywhere() => WithBuildAsync(async lab =>
    {
        var config = File.ReadAllText(lab.ConfigPath);
        lab.SetNodeSetting("[not YAML");
        await RequireAsync(lab, "refusal", OwnTarget, (Failure, "refused", null));
        File.WriteAllText(lab.ConfigPath, config);
        lab.BreakConfiguration();
        await RequireAsync(lab, "failure", OwnTarget, (Failure, "failed", "failed, and its slots were rolled back"));
        foreach (var (stage, way) in Stages.SelectMany(stage => new[] { (stage, "one signal"), (stage, "two signals") }))
        {
            File.WriteAllText(lab.ConfigPath, config);
            lab.ConfigureRecovery($"{50 + _runCount}mb");

            // A quick stage may end before its signal arrives, so the deployment may be listed in any way that admits the interruption.
            var run = await EndAsync(lab, way, stage);
            Assert.Equal((Terminated, "interrupted"), (run.ExitCode, run.Kind));
            Assert.Matches("^(not finished|completed, but .* was interrupted)$", run.History ?? "not finished");
            await lab.MustAsync("Deploy");
        }
    });

    private static async Task WithBuildAsync(Func<Lab, Task> test)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no SIGTERM.");
        await using var lab = await Lab.OpenAsync(Shape.Deployed, LabMode.Process);
        new CompiledBuild(lab.Copy).CompileBuildWith(Code);
        await test(lab);
    }

    private static Task SignalAsync(int pid) => ProcessRun.RunAsync(ProcessRun.Start("sh", ".", ["-c", $"kill -TERM {pid}"], null));

    private static async Task<JsonNode> HistoryAsync(Lab lab)
    {
        await lab.MustAsync("History");
        return JsonNode.Parse(File.ReadAllText(lab.PathOf("artifacts/run.json")))!;
    }

    private async Task RequireAsync(Lab lab, string way, string mark, (int, string?, string?) expected) =>
        Assert.Equal(expected, await EndAsync(lab, way, mark));

    /// <returns>The exit code, the failure's kind, and the result of the deployment that History has gained, if any.</returns>
    private async Task<(int ExitCode, string? Kind, string? History)> EndAsync(Lab lab, string way, string mark)
    {
        var earlier = (int)(await HistoryAsync(lab))["deployments"]![0]!["number"]!;
        lab.Copy.Write("cluster/settings.yml", $"search.max_buckets: {20_000 + ++_runCount}");
        var (summary, outputs) = (lab.PathOf($".nuke/temp/{_runCount}.md"), lab.PathOf($".nuke/temp/{_runCount}.txt"));
        var job = new Dictionary<string, string?>
        {
            ["WAY"] = way,
            ["QUORUM_PROGRESS"] = "all",
            ["GITHUB_ACTIONS"] = "true",
            ["GITHUB_STEP_SUMMARY"] = summary,
            ["GITHUB_OUTPUT"] = outputs,
        };
        var start = lab.Copy.StartOf(job, ["Deploy"]);
        start.ArgumentList[0] = lab.PathOf("build/bin/Debug/_build.dll");

        var run = await ProcessRun.RunAsync(start, (mark, async pid =>
        {
            if (way.Contains("signal", StringComparison.Ordinal)) await SignalAsync(pid);
            if (way != "two signals") return;

            // The system merges two signals that arrive at once.
            await Task.Delay(TimeSpan.FromMilliseconds(50));
            await SignalAsync(pid);
        }
        ));

        var result = JsonNode.Parse(File.ReadAllText(lab.PathOf("artifacts/run.json")))!;
        var (succeeded, headline) = ((bool)result["succeeded"]!, $"{result["headline"]}");
        TestContext.Current.TestOutputHelper!.WriteLine($"{way} at \"{mark}\": {run.ExitCode}, {result["failureKind"]}, {headline}");
        Assert.True(succeeded == (run.ExitCode == 0), run.All);
        Assert.DoesNotContain("The build stopped", $"{result["failure"]}");
        Assert.Contains(headline, File.ReadAllText(lab.PathOf("artifacts/report.html")));
        Assert.StartsWith(succeeded ? "## ✅" : "## ❌", File.ReadAllText(summary).Replace("⚠️", "✅"));
        Assert.Matches($"result<<.*\n{(succeeded ? "succeeded" : "failed")}\n", File.ReadAllText(outputs));
        Assert.Equal(!succeeded, run.Output.Contains("::error", StringComparison.Ordinal));
        Assert.Equal(way.Contains("signal", StringComparison.Ordinal), headline.Contains("interrupted", StringComparison.Ordinal));
        if (mark == OwnTarget && run.Output.Contains(OwnTarget, StringComparison.Ordinal)) Assert.NotNull(result["image"]);

        var history = await HistoryAsync(lab);
        var (newest, lastRun) = (history["deployments"]![0]!, history["runs"]!.AsArray().FirstOrDefault());
        var listed = (int)newest["number"]! == earlier ? null : newest["result"]?.ToString() ?? "not finished";
        if (listed == "completed" && !succeeded) listed = $"completed, but {lastRun!["command"]} {lastRun["result"]}";
        return (run.ExitCode, result["failureKind"]?.ToString(), listed);
    }
}
