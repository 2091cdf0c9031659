using System.Text.Json.Nodes;
using Quorum.Build;
using Quorum.Build.Engine;

namespace Build.Tests.Workflows;

/// <summary>
/// A team's own targets and parameters must keep working when a later Quorum release adds a target or parameter of the same name.
/// </summary>
public sealed class NameClashTests
{
    private const string FirstPackagedRelease = "3a2204c";

    [Fact]
    public async Task Targets_SinceTheFirstPackages_AreNotDeclaredInInterfaces()
    {
        var interfaces = typeof(QuorumBuild).Assembly.GetExportedTypes().Where(type => type.IsInterface);
        var interfaceTargets = interfaces.SelectMany(type => BuildMembers.ShapeOf(type).Targets);
        var addedNames = await AddedNamesAsync();

        Assert.Empty(interfaceTargets.Intersect(addedNames.Targets));
    }

    [Theory]
    [Trait(Tier.Name, Tier.Ci)]
    [InlineData("private")]
    [InlineData("public")]
    public async Task Targets_OfAReleasedRepository_RunInThePlaceOfLaterOnes(string accessModifier)
    {
        var addedNames = await AddedNamesAsync();
        var targets = addedNames.Targets.Select(name => $"{accessModifier} {OwnTarget(name)}");

        var run = await RunAsync($"partial class Build {{ {string.Concat(targets)} }}", addedNames.Targets);

        AssertPrinted(run, addedNames.Targets.Select(name => $"our own {name}"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task Target_InATeamsInterface_IsNeverReplacedInSilence()
    {
        var component = $"interface IOurs : INukeBuild {{ {OwnTarget("Export")} }} partial class Build : IOurs;";
        const string advisedCode = "new Target Export => _ => _.Inherit<IOurs>(own => own.Export);";

        var refused = await RunAsync(component, "Export");
        var fixedRun = await RunAsync($"{component} partial class Build {{ public {advisedCode} }}", "Export");

        Assert.NotEqual(0, refused.ExitCode);
        Assert.Contains(advisedCode, refused.All);
        AssertPrinted(fixedRun, ["our own Export"]);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task Shipper_ThatATeamBuildsOn_IsStillQuorums()
    {
        const string code =
            """partial class Build { Target Tell => _ => _.TriggeredBy(Shipper).Executes(() => Console.WriteLine("ours too")); }""";

        var run = await RunAsync(code, "Deploy", "Shipper", "--shipper-name", "beats", "--shipper-indices", "logs-*");

        AssertPrinted(run, ["ours too"]);
        Assert.Matches("Shipper +Changed", run.All);
    }

    [Theory]
    [Trait(Tier.Name, Tier.Scheduled)]
    [InlineData("private")]
    [InlineData("public")]
    public async Task Parameters_OfAReleasedRepository_GetTheirValuesBesideLaterOnes(string accessModifier)
    {
        var names = (await AddedNamesAsync()).Parameters;
        var fields = names.Select(name => $"[Parameter] {accessModifier} readonly string? {name};");
        var actions = names.Select(name => $""".Executes(() => Console.WriteLine("{name} is " + {name}))""");
        var code = $"partial class Build {{ {string.Concat(fields)} Target Show => _ => _{string.Concat(actions)}; }}";
        var arguments = names.SelectMany(name => (string[])[$"--{name}", ValueOf(name)]);

        var run = await RunAsync(code, ["Show", .. arguments]);

        AssertPrinted(run, names.Select(name => $"{name} is {ValueOf(name)}"));

        // Quorum reads the same parameters as the team's build, so the values must also be valid for Quorum.
        static string ValueOf(string name) => name switch
        {
            nameof(IClusterParameters.SessionPlugin) => "none",
            "ClusterFilesOf" => "staging",
            _ => "false",
        };
    }

    private static string OwnTarget(string name) => $"""Target {name} => _ => _.Executes(() => Console.WriteLine("our own {name}"));""";

    private static void AssertPrinted(ProcessResult run, IEnumerable<string> lines)
    {
        Assert.True(run.ExitCode == 0, run.All);
        Assert.NotEmpty(lines);
        Assert.All(lines, line => Assert.Contains(line, run.Lines));
    }

    private static async Task<ProcessResult> RunAsync(string ownCode, params string[] arguments)
    {
        await using var lab = await Lab.OpenAsync(Shape.Empty, LabMode.Process);
        var build = await ReleasedStateTests.OpenAsync(lab, FirstPackagedRelease, "settled.tgz", ownCode);
        return await build.TryRunAsync(arguments);
    }

    private static async Task<(string[] Targets, string[] Parameters)> AddedNamesAsync()
    {
        using var team = new TemporaryFolder();
        await ReleasedStateTests.UnpackAsync(FirstPackagedRelease, "repository.tgz", team.Path);
        var schema = JsonNode.Parse(File.ReadAllText(team.At(".nuke/build.schema.json")))!;
        var firstParameters = schema["definitions"]!["build"]!["properties"]!.AsObject();
        var firstTargets = firstParameters["Target"]!["items"]!["enum"]!.AsArray().GetValues<string>();

        var currentBuild = BuildMembers.ShapeOf(typeof(QuorumBuild));
        var parameters = currentBuild.Parameters.Where(parameter => !parameter.OfEngine).Select(parameter => parameter.Name);
        return ([.. currentBuild.Targets.Except(firstTargets)], [.. parameters.Where(name => !firstParameters.ContainsKey(name))]);
    }
}
