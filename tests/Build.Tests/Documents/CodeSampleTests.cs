using System.Text.RegularExpressions;

namespace Build.Tests.Documents;

/// <summary>Compiles and runs the documentation's C# samples exactly as they are written.</summary>
public sealed partial class CodeSampleTests
{
    private const string SingleStagesSection = "docs/guides/extending.md#Use individual stages";
    private const string ResourceSection = "docs/guides/extending.md#Add a resource";
    private const string TransformationSection = "docs/getting-started/company-account.md#Change any resource";
    private const string CommandSection = "CONTRIBUTING.md#Add a command";
    private const string RotationTestSample = "docs/guides/clients.md#.NET";

    [Fact]
    public void Samples_OfAllPages_AreRunByThisClass()
    {
        var testedSections = new Page(SingleStagesSection, ResourceSection, TransformationSection, CommandSection, RotationTestSample);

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

        var output = await build.RunAsync();

        Assert.Matches("RollService +Changed", output);
        Assert.DoesNotContain("SmokeTestCluster", output);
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

        Assert.Matches(@"\+.* audit", await build.RunAsync("Plan"));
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
            using Quorum.Roll;

            public abstract class NextQuorumBuild : Quorum.Build.QuorumBuild
            {
                {{samples[1]}}

                private static Quorum.Build.Engine.BuildSession Session => Quorum.Build.Engine.QuorumRun.Session;
            }

            static class MoreCommands { extension(Quorum.Build.Targets.TargetCommands commands) { {{samples[2]}} } }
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
