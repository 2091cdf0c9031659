using System.Text.Json.Nodes;

namespace Build.Tests.Workflows;

/// <summary>Tests how <c>nightly-issue.sh</c> opens, updates and closes GitHub issues for each result of the nightly checks.</summary>
[Trait(Tier.Name, Tier.Ci)]
public sealed class NightlyIssueTests
{
    private const string SmokeTitle = "The nightly smoke test of prod fails", DrillTitle = "The nightly restore drill of staging fails";
    private const string LeaverTitle = "A removed person can still log in to prod";
    private const string LegacyTitle = "The nightly checks fail", ExpiryTitle = "Something in prod ends soon";
    private const string DiskTitle = "The disks of prod last less than 14 days", DriftTitle = "Something in prod was changed by hand";
    private const string RetentionTitle = "A retention in prod does not do what its file says";
    private const string IdleTitle = "GitHub will soon turn the nightly and weekly runs off";

    [Theory]
    [InlineData("passed", "passed", "", "")]
    [InlineData("failed", "passed", "", $"create [--title] [{SmokeTitle} (search)]")]
    [InlineData("passed", "no role", "", $"create [--title] [{DrillTitle}]")]
    [InlineData("failed", "passed", $"{SmokeTitle} (search)", "comment [7]")]
    [InlineData("no role", "passed", $"{SmokeTitle} (search)", "comment [7]")]
    [InlineData("passed", "skipped", $"{SmokeTitle} (search)", "close [7]")]
    [InlineData("skipped", "passed", $"{SmokeTitle} (search)", "")]
    [InlineData("busy", "passed", $"{SmokeTitle} (search)", "")]
    [InlineData("busy", "busy", "", "")]
    [InlineData("passed", "failed", LegacyTitle, "comment [7]")]
    [InlineData("passed", "passed", LegacyTitle, "close [7]")]
    [InlineData("skipped", "skipped", LegacyTitle, "")]
    [InlineData("busy", "passed", LegacyTitle, "")]
    public async Task Checks_AfterEachNight_ChangeAnIssueOnlyForAVerdict(string smoke, string drill, string openTitle, string expected)
    {
        var calls = await RunNightlyAsync(Job(smoke), Job(drill), openTitle);

        Assert.Equal(expected, string.Join(' ', calls.Select(call => call.Split(" [--body]")[0].Split(" [--comment]")[0])));
    }

    [Fact]
    public async Task Smoke_ThatFailed_NamesItsChecksAsTextAndStillHandsOverWhatItRead()
    {
        var smoke = Job("failed");
        smoke["outputs"]!["room"] = "hot: full";
        smoke["outputs"]!["drift"] = "role a";

        var calls = await RunNightlyAsync(smoke, Job("passed"), openTitle: "");

        Assert.Collection(
            calls,
            call => Assert.Contains("(search) ended with: failure.\n\n    health: red\n    ``` @all\n    → ./build.sh Status\n", call),
            call => Assert.StartsWith($"create [--title] [{DiskTitle} (search)] [--body] [    hot: full\n", call),
            call => Assert.StartsWith($"create [--title] [{DriftTitle} (search)] [--body] [    role a\n", call));
    }

    [Theory]
    [InlineData("room", "hot: full", DiskTitle, "comment [7] [--body] [    hot: full\n\nhttps://run]")]
    [InlineData("leavers", "ada can log in", LeaverTitle, "comment [7] [--body] [    ada can log in\n\nhttps://run]")]
    [InlineData("leavers", "none", LeaverTitle, "close [7] [--comment] [No removed person can log in any more: https://run]")]
    [InlineData("room", "enough", DiskTitle, "close [7] [--comment] [The disks have enough free space again: https://run]")]
    [InlineData("room", "", DiskTitle, "")]
    [InlineData("drift", "none", DriftTitle, "close [7] [--comment] [Prod is as it was deployed again: https://run]")]
    [InlineData("drift", "", DriftTitle, "")]
    [InlineData("retentions", "6m is ambiguous", RetentionTitle, "comment [7] [--body] [    6m is ambiguous\n\nhttps://run]")]
    [InlineData("retentions", "none", RetentionTitle, "close [7] [--comment] [The retentions do what their files say: https://run]")]
    [InlineData("endings", "the key ends", $"{ExpiryTitle} (search)", "comment [7] [--body] [    the key ends\n\nhttps://run]")]
    [InlineData("endings", "none", $"{ExpiryTitle} (search)", "close [7] [--comment] [Nothing is due any more: https://run]")]
    [InlineData("endings", "", $"{ExpiryTitle} (search)", "")]
    public async Task Finding_WithAnOpenIssue_IsFollowedThere(string output, string finding, string openTitle, string expected)
    {
        var smoke = Job("passed");
        smoke["outputs"]![output] = finding;

        Assert.Equal(expected, string.Concat(await RunNightlyAsync(smoke, Job("passed"), openTitle)));
    }

    [Theory]
    [InlineData("public", 45, "", $"create [--title] [{IdleTitle}] [--body] [The last commit is 45 days old.")]
    [InlineData("public", 35, IdleTitle, "close [7]")]
    [InlineData("private", 400, IdleTitle, "close [7]")]
    public async Task Schedules_OfAnIdleRepository_AreWarnedOfWhereGitHubTurnsThemOff(
        string visibility, int idleDays, string openTitle, string expected)
    {
        var calls = await RunNightlyAsync(Job("passed"), Job("passed"), openTitle, (visibility, idleDays));

        Assert.StartsWith(expected, Assert.Single(calls));
    }

    private static JsonObject Job(string outcome)
    {
        var outputs = outcome switch
        {
            "passed" => new JsonObject { ["cluster"] = "search", ["result"] = "succeeded" },
            "failed" => new() { ["cluster"] = "search", ["result"] = "failed", ["failure"] = "health: red\n``` @all\n→ ./build.sh Status" },
            "busy" => new() { ["cluster"] = "search", ["result"] = "failed", ["busy"] = "GitHub run 2 is changing search" },
            _ => [],
        };
        return new() { ["result"] = outcome is "failed" or "no role" ? "failure" : "success", ["outputs"] = outputs };
    }

    /// <param name="openTitle">The title of the open issue, which has the number 7.</param>
    /// <returns>The calls that changed an issue, without the leading <c>gh issue</c>.</returns>
    private static async Task<string[]> RunNightlyAsync(
        JsonObject smoke, JsonObject restore, string openTitle, (string Visibility, int IdleDays)? repository = null)
    {
        Assert.SkipWhen(ProcessRun.OnPath("jq") is null, "jq is not on PATH.");
        using var folder = ScriptTests.Folder();
        folder.Write("bin/answer-issue-list", $$"""[{ "number": 3, "title": "Another" }, { "number": 7, "title": "{{openTitle}}" }]""");
        var jobs = new JsonObject { ["smoke"] = smoke, ["restore"] = restore };
        var variables = new Dictionary<string, string?> { ["JOBS"] = jobs.ToJsonString(), ["RUN_URL"] = "https://run" };
        if (repository is var (visibility, idleDays))
        {
            variables["VISIBILITY"] = visibility;
            await CommitAsync(folder, DateTimeOffset.UtcNow.AddDays(-idleDays - 0.5));
        }

        var run = await ScriptTests.RunAsync(folder, "nightly-issue.sh", folder.Path, variables);

        Assert.True(run.ExitCode == 0, run.All);
        var calls = await File.ReadAllTextAsync(folder.At("bin/calls"));
        return calls.TrimEnd().Split("\nissue ")[1..];
    }

    private static async Task CommitAsync(TemporaryFolder folder, DateTimeOffset time)
    {
        var variables = new Dictionary<string, string?>
        {
            ["HOME"] = folder.Path,
            ["GIT_COMMITTER_DATE"] = $"{time.ToUnixTimeSeconds()} +0000",
        };
        string[] script = ["-c", "git init -q && git -c user.name=t -c user.email=t@example.org commit -q --allow-empty -m last"];
        var run = await ProcessRun.RunAsync(ProcessRun.Start("/bin/sh", folder.Path, script, variables));
        Assert.True(run.ExitCode == 0, run.All);
    }
}
