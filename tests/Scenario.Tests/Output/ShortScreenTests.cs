using System.Text.RegularExpressions;
using Quorum.Hosting.Reports;

namespace Quorum.Scenarios.Output;

/// <summary>Tests that a screen shows what changes, and little else. <see cref="ApprovedScreenTests"/> has the ordinary cases.</summary>
public sealed class ShortScreenTests : LabScenario
{
    private const string JvmFile = "images/elasticsearch/config/jvm.options.d/heap.options";

    [Theory]
    [InlineData("xpack.security.http.ssl.keystore.secure_password: plainword")]
    [InlineData("xpack.security.http.ssl.keystore.password: plainword")]
    [InlineData("node.attr.salt: plainword")]
    [InlineData("node.attr.proxy: http://ann:plainword@proxy.test")]
    [InlineData("node.attr.hooks: [first, 'https://hooks.slack.com/services/plainword']")]
    public async Task Plan_OfASettingThatIsSecretByNameOrContent_MasksItsValue(string line)
    {
        Lab.SetNodeSetting(line);

        var plan = await OutputOfAsync("Plan");

        Assert.DoesNotContain("plainword", plan);
        var isRefusedAtOnce = !plan.Contains("Deploy would");
        Assert.True(isRefusedAtOnce || plan.Contains($"{line.Split(':')[0]} (added): (secret)"), plan);
    }

    [Fact]
    public async Task Plan_OfJvmOptionsAndADockerfile_ShowsOnlyTheHeap()
    {
        Lab.Copy.Write(JvmFile, "-Xms2g\n-Xmx2g\n-Dlogin=plainword\n");
        File.AppendAllText(Lab.PathOf("images/elasticsearch/Dockerfile"), "LABEL note=plainword\n");

        var plan = await OutputOfAsync("Plan");

        Assert.Contains($"change: {JvmFile} (added): heap 2048m\n", plan);
        Assert.Contains("change: images/elasticsearch/Dockerfile (changed)\n", plan);
        Assert.DoesNotContain("plainword", plan);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Plan_AfterUncommittedEditsWereDeployed_DoesNotTakeTheOldValueFromGit()
    {
        Lab.ConfigureRecovery("41mb");
        Lab.Commit("Set the speed");
        Lab.ConfigureRecovery("52mb");
        await Lab.MustAsync("Deploy");
        Lab.ConfigureRecovery("63mb");

        Assert.Contains("max_bytes_per_sec (changed): 63mb\n", await OutputOfAsync("Plan"));
        Assert.DoesNotContain("52mb", await OutputOfAsync("History"));
    }

    [Fact]
    public async Task Plan_OfManyChanges_HasTwentyLinesAndEachSection()
    {
        for (var number = 0; number < 30; number++) Lab.SetNodeSetting($"node.attr.a{number}x: on");
        Lab.Copy.Write("cluster/settings.yml", "search.max_buckets: 100");

        var plan = await OutputOfAsync("Plan --volume-size 200");

        Assert.InRange(plan.Split('\n').Count(line => !Regex.IsMatch(line, "^(warning:|LocalUp|$)")), 15, 20);
        Assert.Matches(@"(?s)more lines\ncluster/: .*\norder: .*\ntime: .*\nresources: .*\ncost: \+ 24 USD a month", plan);
        Assert.Contains("node.attr.a9x (added): on", await OutputOfAsync("Plan --verbosity verbose"));
    }

    [Fact]
    [FromNothing]
    public async Task Plan_OfAFirstDeployment_IsComplete() => Assert.Contains("A month costs", await OutputOfAsync("Plan"));

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Kibana_GivenAsAnOption_SaysHowToKeepItAndWhyItGoes()
    {
        Assert.Contains("To keep it, set \"Kibana\": true in .nuke/parameters.json", await OutputOfAsync("Deploy --kibana"));
        Assert.DoesNotContain("note:", await OutputOfAsync("Deploy --kibana"));

        Assert.Contains("removes Kibana, because it has neither --kibana nor", await OutputOfAsync("Plan"));
        Assert.Contains("removes Kibana, because it has neither --kibana nor", await OutputOfAsync("Deploy"));
        Assert.DoesNotContain("note:", await OutputOfAsync("Deploy"));
    }

    [Fact]
    public async Task Status_At100Columns_HasTheCompleteRoles() =>
        Assert.Equal(3, (await Lab.RunAsync(["Status"], new() { Columns = 100 })).Output.AsSpan().Count("master+data"));

    [Fact]
    [FromNothing]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Status_OfTwoTiersWithoutMetrics_SaysOnceThatThereIsNoForecast()
    {
        Lab.Set("NodeGroups", """{"data":{"Roles":"master data_hot data_content ingest"},"warm":{"Roles":"data_warm"}}""");
        await Lab.MustAsync("Deploy");

        var status = await OutputOfAsync("Status");

        Assert.Equal(2, status.AsSpan().Count("tier disks: "));
        Assert.Equal(1, status.AsSpan().Count("no forecast"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Status_AfterEditsWereRolledBack_DoesNotBlameTheCommit()
    {
        var commit = Lab.Commit("Add the cluster")[..8];
        await Lab.MustAsync("Deploy");
        Lab.ConfigureRecovery("70mb");
        await Lab.MustAsync("Deploy");
        await Lab.MustAsync("Rollback");

        Assert.Matches($"deployed: {commit}; the uncommitted edits [^;]* were rolled back", await OutputOfAsync("Status"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Refusal_InAJob_ReadsAsOneSentence()
    {
        var main = Lab.Commit("Add the cluster");
        Lab.Git("switch", "--create", "hotfix");
        Lab.ConfigureRecovery("70mb");
        Lab.Commit("Recover faster");
        await Lab.MustAsync("Deploy");
        Lab.SwitchTo(main);
        Lab.Commit("Go on");

        Assert.Contains("Deploying is not safe, because this checkout does not contain", (await Lab.RunInJobAsync("Deploy")).Output);
    }

    /// <summary>Also saves both reports in <c>artifacts/reports</c>, to be looked at in a browser.</summary>
    [Fact]
    [FromNothing(slotsPerZone: 2)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Report_OfARollAndOfAFailedRun_BeginsWithTheChangeOrTheFailure()
    {
        await Lab.MustAsync("Deploy");
        Lab.ConfigureRecovery("70mb");
        await Lab.MustAsync("Deploy");

        var roll = SaveReport("roll.html");
        Assert.Contains("indices.recovery.max_bytes_per_sec", roll.Split("class=\"figures\"")[0]);
        Assert.Matches(@"(?s)<b>([\d.]+ s)</b><span>longest that clients waited.*clients waited at most \1", roll);

        Lab.BreakConfiguration();
        await Lab.RunAsync("Deploy");

        Assert.Contains("role=\"alert\"", SaveReport("failed.html").Split("class=\"figures\"")[0]);
    }

    private string SaveReport(string name)
    {
        var html = HtmlReport.Render(Lab.LastReport());
        var folder = Directory.CreateDirectory(Path.Combine(ProcessRun.Repository, "artifacts", "reports"));
        File.WriteAllText(Path.Combine(folder.FullName, name), html);
        return html;
    }

    private async Task<string> OutputOfAsync(string command) =>
        (await Lab.RunAsync(command.Split(' '), new() { IsPlainLog = true })).Output;
}
