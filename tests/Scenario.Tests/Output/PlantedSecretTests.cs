using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Stack.Costs;
using Quorum.Foundation;
using Quorum.Hosting.Reports;

namespace Quorum.Scenarios.Output;

/// <summary>Plants a secret in each kind of input, and searches everything that Quorum shows or leaves for it.</summary>
public sealed class PlantedSecretTests : LabScenario
{
    private const string Secret = "pl4nted_Zq7xKw9v",
        PipelineFile = "cluster/ingest/hook.json",
        EarlierPlanFile = ".nuke/temp/earlier.json";
    private const string SummaryFile = ".nuke/temp/summary.md", PlanSince = $"Plan --since {EarlierPlanFile}";

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Secret_InEachKindOfInput_IsDeployedButNeverShown()
    {
        WriteClusterFiles(Secret);
        PutOptions(Secret);
        Lab.SetNodeSetting($"# http://proxy:{Secret}@proxy.test");
        Lab.Copy.Write("images/elasticsearch/config/jvm.options.d/proxy.options", $"-Dhttps.proxyPassword={Secret}\n");

        foreach (var command in (string[])["Plan", "Deploy --dry-run", "Deploy"]) await RunWithoutLeakAsync(command);
        Assert.Contains(Secret, await Lab.SendAsync("GET", "/_ingest/pipeline/hook"));
        Assert.Contains("Deploy would change nothing", await RunWithoutLeakAsync("Plan"));

        File.Copy(Lab.PathOf("artifacts/plan.json"), Lab.PathOf(EarlierPlanFile));
        WriteClusterFiles($"{Secret}2");
        PutOptions($"{Secret}2");
        string[] commands = [PlanSince, "Plan", "Deploy", "History", "Status", "Status --json", "Smoke", "Logs", "Export"];
        foreach (var command in commands) await RunWithoutLeakAsync(command);
        Assert.Contains($"{Secret}2", await Lab.SendAsync("GET", "/_ingest/pipeline/hook"));
    }

    [Fact]
    public async Task Secret_ThatOnlyTheClusterHas_IsNamedByExportAndPlanButNotShown()
    {
        await Lab.SendAsync("PUT", "/_ingest/pipeline/hook", PipelineWith(Secret));
        await Lab.SendAsync("PUT", "/_cluster/settings", $$"""{"persistent":{{SettingsWith(Secret)}}}""");
        await Lab.SendAsync("PUT", "/_cluster/settings", $$"""{"transient":{{SettingsWith(Secret)}}}""");

        var export = await RunWithoutLeakAsync("Export");
        Assert.False(Directory.Exists(Lab.PathOf("cluster")));
        Assert.Contains("hook: it seems to hold a secret in processors[0].set.value, processors[1].set.value", export);

        WriteClusterFiles("another-value");
        Assert.Contains("processors[2].fingerprint.salt: (secret) → (secret)", await RunWithoutLeakAsync("Plan"));
    }

    [Fact]
    public async Task PlanSince_WithMaskedValues_FindsExactlyTheChanges()
    {
        PutOptions(Secret);
        await RunWithoutLeakAsync("Plan");
        File.Copy(Lab.PathOf("artifacts/plan.json"), Lab.PathOf(EarlierPlanFile));
        var unchangedPlan = await RunWithoutLeakAsync(PlanSince);
        Assert.Contains("Deploy would change nothing", unchangedPlan);
        Assert.DoesNotContain("tags", unchangedPlan);

        PutOptions($"{Secret}2");
        var changedPlan = await RunWithoutLeakAsync(PlanSince);

        Assert.Contains("bootCommands (changed)", changedPlan);
        Assert.Contains("userData", changedPlan);
    }

    [Fact]
    public async Task PlanSince_APlanThatAReleaseLeftUnmasked_ShowsNoSecretAndNoFalseChange()
    {
        WriteClusterFiles(Secret);
        PutOptions(Secret);
        await Lab.MustAsync("Plan");
        var plan = JsonNode.Parse(File.ReadAllText(Lab.PathOf("artifacts/plan.json")))!.AsObject();
        plan.Remove("Masked");
        plan["Graph"] = JsonNode.Parse((await InfraPlan.MakeAsync(Lab.Settings, Lab.Cancellation)).Json);
        plan["Manifest"]!["Setting tags"] = $"{plan["Graph"]!["config"]!["tags"]}";
        var values = plan["Values"]!.AsObject();
        values[values.Single(value => value.Key.EndsWith("fingerprint.salt", StringComparison.Ordinal)).Key] = Secret;

        // Releases masked only the login of a URL.
        Lab.Copy.Write(EarlierPlanFile, plan.ToJsonString().Replace($"//ann:{Secret}@", $"//{Redaction.Mark}@"));
        Lab.Copy.Write(PipelineFile, PipelineWith(Secret).Replace("\"first\"", "\"second\""));
        var output = await RunWithoutLeakAsync(PlanSince);

        Assert.Contains("Deploy would apply changes from cluster/\n", output);
        Assert.Equal(["    description: first → second"], output.Split('\n').Where(line => line.Contains('→')));
    }

    [Theory]
    [FromNothing]
    [InlineData("--base-image", $"ann:{Secret}@registry.test/es:8.19.21", "docker login")]
    [InlineData("--base-image", $"ann:a/b@{Secret}@registry/es:8.19.21@sha256:00", "docker login")]
    [InlineData("--base-image", $"{Secret}@registry.test/es:8.19.21", "docker login")]
    [InlineData("--infra-options", $"bootCommands=[\"enrol {Secret}\",]", "bootCommands")]
    [InlineData("--deploy-region", $"https://a.test/?token={Secret}", "DeployRegion")]
    public async Task Refusal_OfAValueWithASecret_DoesNotRepeatIt(string option, string value, string expectedText)
    {
        var refused = await Assert.ThrowsAsync<InputException>(() => Lab.RunAsync(["Plan", option, value]));

        Assert.DoesNotContain(Secret, $"{refused}");
        Assert.Contains(expectedText, refused.Message);
    }

    [Theory]
    [FromNothing]
    [InlineData("Status", "--infra-options", """bootCommands=["echo document http://[redacted]@proxy.test"]""")]
    [InlineData("Curl", "/document?token=[redacted]")]
    [InlineData("Curl", "/_search", "--curl-body", """{"document":1,"password":"[redacted]"}""")]
    public async Task Command_PastedWithAMaskedValue_IsRefused(params string[] arguments)
    {
        var refused = await Assert.ThrowsAsync<InputException>(() => Lab.RunAsync(arguments));

        Assert.Contains("replace [redacted] with the real value", refused.Message);
        Assert.DoesNotContain("document", refused.Message);
    }

    [Fact]
    public async Task InterruptedCommand_WithASecretInAnOption_IsAdvisedWithThatOptionMasked()
    {
        Lab.ConfigureRecovery("70mb");
        var option = $"""bootCommands=["echo http://ann:{Secret}@proxy.test"]""";
        using var interrupt = new CancellationTokenSource();
        await Lab.RunAsync(["Deploy", "--infra-options", option], new() { CtrlC = interrupt.Token, BeforeRoll = _ => interrupt.Cancel() });

        var status = await Lab.RunAsync("Status");

        Assert.Contains("bootCommands=[redacted]", status.Output);
        Assert.DoesNotContain(Secret, status.Output);
    }

    private static string PipelineWith(string secret) => $$$"""
        {"description":"first","processors":[
          {"set":{"field":"link","value":"https://hooks.test/a?v=1&access_token={{{secret}}}"}},
          {"set":{"field":"headers.X-Api-Key","value":"{{{secret}}}"}},
          {"fingerprint":{"fields":["user"],"salt":"{{{secret}}}"}}]}
        """;

    private static string SettingsWith(string secret) =>
        $$"""{"cluster.metadata.hook":"https://{{secret}}@hooks.test","cluster.metadata.headers.X-Api-Key":"{{secret}}"}""";

    /// <summary>Base64 encodes three bytes at a time, so a text inside a longer one has three encodings.</summary>
    private static IEnumerable<string> Base64Variants(string text) =>
        from skipped in Enumerable.Range(0, 3)
        let bytes = Encoding.UTF8.GetBytes(text[skipped..])
        select Convert.ToBase64String(bytes, 0, bytes.Length / 3 * 3);

    private void WriteClusterFiles(string secret)
    {
        Lab.Copy.Write(PipelineFile, PipelineWith(secret));
        Lab.Copy.Write("cluster/settings.json", SettingsWith(secret));
    }

    private void PutOptions(string secret)
    {
        Lab.SetInfraOption("bootCommands", $"""["echo http://ann:{secret}@proxy.test >/etc/quorum-proxy","enrol {secret}"]""");
        Lab.SetInfraOption("tags", $$"""{"AgentToken":"{{secret}}","Wiki":"https://ann:{{secret}}@wiki.test"}""");
    }

    private async Task<string> RunWithoutLeakAsync(string command)
    {
        Lab.Copy.Write(SummaryFile, "");
        var job = new RunHooks
        {
            Columns = 1000,
            Variables = { ["GITHUB_ACTIONS"] = "true", ["GITHUB_STEP_SUMMARY"] = Lab.PathOf(SummaryFile) },
        };
        var run = await Lab.RunAsync(PrintedAdvice.SplitArguments(command), job);
        Assert.True(run.Succeeded, run.Output);

        var files = Directory.GetFiles(Lab.PathOf("artifacts"), "*", SearchOption.AllDirectories).Append(Lab.PathOf(SummaryFile));
        var texts = files.ToDictionary(file => file, File.ReadAllText);
        texts["the log"] = run.Output;
        texts["the report"] = HtmlReport.Render(Lab.LastReport());
        texts["the summary of the stages"] = StepSummary.Render(Lab.LastReport());
        texts["the step's outputs"] = Lab.LastStepOutputs();

        string[] encodings = [.. Secret.Split('_'), .. Base64Variants(Secret)];
        var leaks = texts.Where(text => encodings.Any(text.Value.Replace(@"\u002B", "+").Contains)).Select(text => text.Key).ToList();
        Assert.True(leaks is [], $"{command} shows the secret in {Words.List(leaks)}");
        Assert.All(files.Where(file => Path.GetExtension(file) == ".json"), file => JsonElement.Parse(texts[file]));
        if (command.StartsWith("Plan", StringComparison.Ordinal)) Assert.Contains("Deploy would", texts[Lab.PathOf(SummaryFile)]);
        return run.Output;
    }
}
