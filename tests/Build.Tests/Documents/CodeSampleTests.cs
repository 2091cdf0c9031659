using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Build.Tests.Documents;

/// <summary>Compiles and runs the documentation's C# samples exactly as they are written.</summary>
public sealed partial class CodeSampleTests
{
    private const string SingleStagesSection = "docs/guides/extending.md#Use individual stages";
    private const string MigrationSection = "docs/guides/extending.md#Load data after the roll";
    private const string CheckSection = "docs/guides/extending.md#Check before anything changes";
    private const string NotificationSection = "docs/guides/extending.md#Notify a chat";
    private const string ResourceSection = "docs/guides/extending.md#Add a resource";
    private const string TransformationSection = "docs/getting-started/company-account.md#Change any resource";
    private const string CommandSection = "CONTRIBUTING.md#Add a command";
    private const string RotationTestSample = "docs/guides/clients.md#.NET";

    [Fact]
    public void Samples_OfAllPages_AreRunByThisClass()
    {
        var testedSections = new Page(
            MigrationSection, CheckSection, NotificationSection, SingleStagesSection, ResourceSection,
            TransformationSection, CommandSection, RotationTestSample);

        Assert.Empty(Page.All.SelectMany(SamplesOf).Except(SamplesOf(testedSections)));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Sample_ThatAnApplicationGets_CompilesWithoutQuorum()
    {
        var sample = Path.Combine(ProcessRun.Repository, "src", "Quorum.Stages", "Features", "Logins", "Samples", "hello.cs.txt");

        Assert.Empty(CompiledBuild.ErrorsOfSingleFile(File.ReadAllText(sample)));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task SingleStages_AsTheCompleteBuild_RollsACluster()
    {
        await using var lab = await Lab.OpenAsync(Shape.Empty, LabMode.Process);
        var build = new CompiledBuild(lab.Copy);
        build.CompileBuild(Assert.Single(SamplesOf(new Page(SingleStagesSection))));
        var parameters = File.ReadAllText(lab.PathOf(Lab.ParameterFile));

        var release = await build.TryRunAsync("--confirm", Lab.ClusterName, "--json");
        File.Delete(lab.PathOf("build/bin/Debug/Infra.dll"));
        var withoutInfra = await build.TryRunAsync();
        lab.Copy.Write(Lab.ParameterFile, "{}");
        var compile = await build.RunAsync("Compile");
        lab.Copy.Write(Lab.ParameterFile, parameters);

        Assert.True((bool)JsonNode.Parse(release.Output)!["succeeded"]!, release.All);
        Assert.Matches($"(?s)RollService +Changed.*{Lab.ClusterName} runs \\S+@sha256:.*Release +Done", release.Error);
        Assert.DoesNotContain("SmokeTestCluster", release.All);
        Assert.Equal(255, withoutInfra.ExitCode);
        Assert.Contains("does not reference infra/Infra.csproj", withoutInfra.All);
        Assert.Contains("compiled", compile);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    [Trait("Weight", "10")]
    public async Task MigrationAndNotification_AfterADeployment_UseTheClusterAndTheResult()
    {
        await using var lab = await Lab.OpenAsync(Shape.Empty, LabMode.Process);
        await using var chat = new Inbox();
        var build = new CompiledBuild(lab.Copy);
        build.CompileBuildWith([.. SamplesOf(new Page(MigrationSection, CheckSection, NotificationSection))]);
        var secret = new Dictionary<string, string?> { ["QUORUM_SECRET_PARAMETERS"] = $"CHAT_URL={chat.Url}\n" };

        lab.Copy.Write("FREEZE", "");
        var frozen = await build.TryRunAsync("Deploy");
        File.Delete(lab.PathOf("FREEZE"));
        var deploy = await build.TryRunAsync(secret, "Deploy");
        var country = await lab.SendAsync("GET", "/countries/_doc/fr");
        var plan = await build.RunAsync("Plan");
        await using var brokenChat = new LoopbackServer(context =>
        {
            context.Response.StatusCode = 500;
            return LoopbackServer.EndAsync(context, []);
        });
        var skipping = await build.RunAsync("Deploy", "--skip", "SmokeTestCluster", "--chat-url", $"http://127.0.0.1:{brokenChat.Port}/");
        var dryRun = await build.TryRunAsync("Migrate", "--dry-run");
        lab.SetNodeSetting("[not YAML");
        var failed = await build.TryRunAsync("Deploy", "--chat-url", chat.Url, "--json");

        Assert.Matches("CheckFreeze failed: .*Not run: .*BuildImage", frozen.All.ReplaceLineEndings(" "));
        Assert.Matches("(?s)CheckFreeze +Done.*BuildImage.*SmokeTestCluster.*Migrate +Done .* countries: 2.*Notify +Done", deploy.All);
        Assert.Contains("France", country);
        Assert.Contains("would change nothing itself, but run your targets CheckFreeze, Migrate, Notify", plan);
        Assert.Matches("(?s)Migrate +Done.*The chat was not notified", skipping);
        Assert.Matches("(?s)Migrate failed: Nothing was sent: PUT /countries/_doc/fr is a write.*→ omit --dry-run", dryRun.All);
        Assert.Equal((255, false), (failed.ExitCode, (bool)JsonNode.Parse(failed.Output)!["succeeded"]!));
        Assert.Collection(
            chat.Messages,
            success => Assert.Matches($"(?s)^✅ {Lab.ClusterName}: Deploy is done.*RollService Changed.*Migrate Done", $"{success["text"]}"),
            failure => Assert.Matches($"(?s)^❌ {Lab.ClusterName}: Deploy .*BuildImage Failed", $"{failure["text"]}"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    [Trait("Weight", "20")]
    public async Task Script_ForAnotherCiSystem_AsksOnlyBeforeALossAndPublishesTheResult()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "The script is for bash.");
        await using var lab = await Lab.OpenAsync(Shape.Empty, LabMode.Process);
        await using var results = new Inbox();
        lab.Copy.Write("deploy.sh", new Page("docs/reference/run-json.md").Block("sh"));
        lab.Copy.Write("build.sh", $"#!/bin/sh\nexec dotnet '{ProcessRun.Repository}/build/bin/Debug/_build.dll' \"$@\"\n");
        ProcessRun.Must("chmod", ["+x", lab.PathOf("build.sh")]);

        var first = await RunScriptAsync(approved: "");
        lab.ConfigureRecovery("71mb");
        lab.Set("VolumeSize", "2000");
        var waiting = await RunScriptAsync(approved: "");
        var approved = await RunScriptAsync(approved: "yes");

        Assert.Equal([0, 2, 0], [first.ExitCode, waiting.ExitCode, approved.ExitCode]);
        Assert.Equal("This needs approval:\nvolume: grow es-a1, es-b1, es-c1: the volumes go from 100 to 2000 GiB\n", waiting.Output);
        Assert.Equal([0, 3], results.Messages.Select(result => result["restartedSlots"]!.AsArray().Count));

        Task<ProcessResult> RunScriptAsync(string approved)
        {
            Dictionary<string, string?> job = new() { ["APPROVED"] = approved, ["RESULTS_URL"] = results.Url, ["no_proxy"] = "127.0.0.1" };
            return ProcessRun.RunAsync(ProcessRun.Start("bash", lab.Root, ["deploy.sh"], job));
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task ResourceAndTransformation_InTheProgramOfInfra_AreInThePlan()
    {
        await using var lab = await Lab.OpenAsync(Shape.Empty, LabMode.Process);
        var build = new CompiledBuild(lab.Copy);
        var sample = string.Concat(SamplesOf(new Page(ResourceSection, TransformationSection)));
        var program = File.ReadAllText(lab.PathOf("infra/Program.cs"));
        build.CompileInfra(MethodAddTo().Replace(program, _ => sample));
        build.CompileBuild(File.ReadAllText(Path.Combine(ProcessRun.Repository, "build", "Build.cs")));

        var plan = await build.RunAsync("Plan", "--infra-options", """alarmEmails=ops@example.org;tags={"Team":"search"}""");

        Assert.Matches(@"\+.* audit", plan);
        Assert.DoesNotContain("lacks the tag", plan);
        var resources = JsonNode.Parse(File.ReadAllText(lab.PathOf("artifacts/plan.json")))!["Graph"]!["resources"]!.AsArray();
        var alarm = resources.Single(resource => $"{resource!["name"]}" == "no-orders")!;
        Assert.EndsWith($":{Lab.ClusterName}_alarm-mails", $"{Assert.Single(alarm["inputs"]!["alarmActions"]!.AsArray())}");
        Assert.Contains("::alarm-topic", $"{alarm["dependencies"]}");
        Assert.Contains("sg-0123456789abcdef0", File.ReadAllText(lab.PathOf("artifacts/plan.json")));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task Command_WithItsTarget_RunsOnACluster()
    {
        const string friendAssembly = "Quorum.Workshop";
        await using var lab = await Lab.OpenAsync(Shape.Empty, LabMode.Process);
        var build = new CompiledBuild(lab.Copy);
        var samples = SamplesOf(new Page(CommandSection));
        var component = $$"""
            using Nuke.Common;
            using Quorum.Operations.Roll;

            public abstract class NextQuorumBuild : Quorum.Build.QuorumBuild
            {
                {{samples[1]}}

                private static Quorum.Build.Engine.BuildSession Session => Quorum.Build.Engine.QuorumRun.Session;
            }

            static class MoreCommands { extension(Quorum.Build.Engine.TargetCommands commands) { {{samples[2]}} } }
            """;
        build.CompileInPlaceOf(friendAssembly, samples[0], component);
        build.CompileBuild("class Build : NextQuorumBuild { static int Main() => Run<Build>(); }", $"{friendAssembly}.dll");
        await lab.MustAsync("Deploy");

        Assert.Matches("Flush +Changed .*all indices are flushed", await build.RunAsync("Flush"));
    }

    private static List<string> SamplesOf(Page page) => [.. SamplePattern().Matches(page.Text).Select(match => match.Groups["code"].Value)];

    [GeneratedRegex(@"(?si)```(csharp|cs|c\#)\n(?<code>.*?)```")]
    private static partial Regex SamplePattern();

    [GeneratedRegex(@"(?s)public void AddTo\(.*?\n    }")]
    private static partial Regex MethodAddTo();
}
