using System.Text.Json.Nodes;
using Quorum.Build;
using Quorum.Build.Engine;

namespace Build.Tests.Workflows;

/// <summary>
/// A team's own targets and parameters must keep working when a later Quorum release adds a target or parameter of the same name.
/// </summary>
public sealed class OwnNamesTests
{
    private const string FirstPackages = "3a2204c";

    [Fact]
    public async Task Targets_SinceTheFirstPackages_AreNotDeclaredInInterfaces()
    {
        var interfaces = typeof(QuorumBuild).Assembly.GetExportedTypes().Where(type => type.IsInterface);
        var inInterfaces = interfaces.SelectMany(type => BuildMembers.ShapeOf(type).Targets);
        var later = await LaterNamesAsync();

        // Shipper was already released in an interface, so OwnTargets has a workaround for it. Declare all other new targets in the class
        // QuorumBuild.
        Assert.Equal([nameof(IApplications.Shipper)], inInterfaces.Intersect(later.Targets));
    }

    [Theory]
    [Trait(Tier.Name, Tier.Ci)]
    [InlineData("private")]
    [InlineData("public")]
    public async Task Targets_OfAReleasedRepository_RunInThePlaceOfLaterOnes(string access)
    {
        var later = await LaterNamesAsync();
        var targets = later.Targets.Select(name => $"{access} {OwnTarget(name)}");

        var run = await RunAsync($"partial class Build {{ {string.Concat(targets)} }}", later.Targets);

        AssertPrinted(run, later.Targets.Select(name => $"our own {name}"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task Target_InATeamsInterface_IsNeverReplacedInSilence()
    {
        var component = $"interface IOurs : INukeBuild {{ {OwnTarget("Shipper")} {OwnTarget("Export")} }} partial class Build : IOurs;";
        const string advised = "new Target Export => _ => _.Inherit<IOurs>(own => own.Export);";

        var refused = await RunAsync(component, "Export");
        var followed = await RunAsync($"{component} partial class Build {{ public {advised} }}", "Shipper", "Export");

        Assert.NotEqual(0, refused.ExitCode);
        Assert.Contains(advised, refused.All);
        AssertPrinted(followed, ["our own Shipper", "our own Export"]);
    }

    [Theory]
    [Trait(Tier.Name, Tier.Scheduled)]
    [InlineData("Target Tell => _ => _.TriggeredBy<IApplications>(all => all.Shipper)")]
    [InlineData("public Target Shipper => _ => _.Inherit<IApplications>(all => all.Shipper)")]
    [InlineData("Target IApplications.Shipper => _ => _.Inherit<IApplications>(all => all.Shipper)")]
    public async Task Shipper_ThatATeamBuildsOn_IsStillQuorums(string target)
    {
        var code = $$"""partial class Build : IApplications { {{target}}.Executes(() => Console.WriteLine("ours too")); }""";

        var run = await RunAsync(code, "Deploy", "Shipper", "--shipper-name", "beats", "--shipper-indices", "logs-*");

        AssertPrinted(run, ["ours too"]);
        Assert.Matches("Shipper +Changed", run.All);
    }

    [Theory]
    [Trait(Tier.Name, Tier.Scheduled)]
    [InlineData("private")]
    [InlineData("public")]
    public async Task Parameters_OfAReleasedRepository_GetTheirValuesBesideLaterOnes(string access)
    {
        var names = (await LaterNamesAsync()).Parameters;
        var fields = names.Select(name => $"[Parameter] {access} readonly string? {name};");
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
        var build = await ReleasedStateTests.OpenAsync(lab, FirstPackages, "settled.tgz", ownCode);
        return await build.TryAsync(arguments);
    }

    private static async Task<(string[] Targets, string[] Parameters)> LaterNamesAsync()
    {
        using var team = new TemporaryFolder();
        await ReleasedStateTests.UnpackAsync(FirstPackages, "repository.tgz", team.Path);
        var schema = JsonNode.Parse(File.ReadAllText(team.At(".nuke/build.schema.json")))!;
        var firstParameters = schema["definitions"]!["build"]!["properties"]!.AsObject();
        var firstTargets = firstParameters["Target"]!["items"]!["enum"]!.AsArray().GetValues<string>();

        var today = BuildMembers.ShapeOf(typeof(QuorumBuild));
        var parameters = today.Parameters.Where(parameter => !parameter.OfEngine).Select(parameter => parameter.Name);
        return ([.. today.Targets.Except(firstTargets)], [.. parameters.Where(name => !firstParameters.ContainsKey(name))]);
    }
}
