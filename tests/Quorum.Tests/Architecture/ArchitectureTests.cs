namespace Quorum.Tests.Architecture;

/// <summary>Each folder and each project knows only what is below it.</summary>
public sealed class ArchitectureTests
{
    /// <summary>The floors of Quorum.Stages and their folders. Each folder may use only those before it.</summary>
    internal static readonly string[] Layers =
    [
        .. Floor("Base", "Input Clients Running Stack Cluster"),
        .. Floor("Features", "Images Logins Inspection Alarms Retentions Snapshots Kibana Declarations Local Secrets Certificates"),
        .. Floor("Features", "Capacity Smoke Status Verification History Documentation Updates Bootstrap"),
        .. Floor("Operations", "Roll Rollback Rotation Restore Moving Drills Destroying"),
        .. Floor("Pipeline", "Plan BuildImage PushToEcr ProvisionInfra RollService SmokeTestCluster"),
        .. Floor("Hosting", "Input Reports Runner"),
    ];

    private const int UsesShown = 4;

    /// <param name="project">A folder below src or simulator.</param>
    [Theory]
    [InlineData("Quorum.Stages")]
    [InlineData("Quorum.Rollout")]
    [InlineData("Quorum.LocalCloud")]
    [InlineData("Quorum.Rehearsal")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Folders_OfAProject_KnowEachOtherInOneDirection(string project)
    {
        using var compiled = new CompiledProject(project);
        var uses = compiled.Uses();
        Assert.NotEmpty(compiled.References);

        var reachable = uses.Select(use => use.UsedFolder).Distinct().ToDictionary(folder => folder, folder => Reachable(uses, folder));
        var cyclic = uses.Where(use => reachable[use.UsedFolder].Contains(use.Folder)).ToList();

        Assert.True(cyclic.Count == 0, Explain(project, cyclic));
    }

    /// <summary>A type that the source tree misses would be left out of the other tests without a word.</summary>
    [Theory]
    [InlineData("Quorum.Stages")]
    [InlineData("Quorum.Rollout")]
    [InlineData("Quorum.LocalCloud")]
    [InlineData("Quorum.Rehearsal")]
    public void Types_OfAProject_AreAllFoundInItsFiles(string project)
    {
        using var compiled = new CompiledProject(project);

        Assert.NotEmpty(compiled.WrittenTypes);
        Assert.Empty(compiled.WrittenTypes.Except(SourceTree.TypesOf(project).Select(type => type.FullName)));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Layers_OfTheStages_UseOnlyThoseBeforeThem()
    {
        using var compiled = new CompiledProject("Quorum.Stages");
        var folders = SourceTree.TypesOf("Quorum.Stages").Select(type => LayerName(type.Folder));

        var upwards = compiled.Uses().Where(use => LayerOf(use.UsedFolder) > LayerOf(use.Folder));

        Assert.Equal(Layers.Order(), folders.Distinct().Order());
        Assert.Equal("", string.Join('\n', upwards));

        static int LayerOf(string folder) => Array.IndexOf(Layers, LayerName(folder));

        static string LayerName(string folder) => string.Join('/', folder.Split('/').Take(2));
    }

    /// <param name="allowed">Our own projects that this one may know.</param>
    [Theory]
    [InlineData("Quorum.Foundation", "")]
    [InlineData("Quorum.Models", "")]
    [InlineData("Quorum.Rollout", "Quorum.Foundation")]
    [InlineData("Quorum.Rehearsal", "Quorum.Foundation Quorum.Models Quorum.Rollout")]
    [InlineData("Quorum.LocalCloud", "Quorum.Models")]
    [InlineData("Quorum.Infra", "")]
    [InlineData("Quorum.Stages", "Quorum.Foundation Quorum.Infra Quorum.Rollout")]
    public void Project_KnowsOnlyThoseBelowIt(string project, string allowed)
    {
        using var compiled = new CompiledProject(project);

        var own = compiled.References.Where(name => name.StartsWith("Quorum.", StringComparison.Ordinal) || name is "Infra" or "_build");

        Assert.Empty(own.Except(allowed.Split(' ')));
        Assert.DoesNotContain(compiled.References, name => name.StartsWith("Nuke.", StringComparison.Ordinal));
    }

    /// <summary>The decision and the models are pure: no AWS, no HTTP, no build engine, no package at all.</summary>
    [Theory]
    [InlineData("Quorum.Foundation")]
    [InlineData("Quorum.Models")]
    [InlineData("Quorum.Rollout")]
    [InlineData("Quorum.Rehearsal")]
    public void PureProject_NeedsNoPackageAndNoNetwork(string project)
    {
        using var compiled = new CompiledProject(project);

        var others = compiled.References.Where(name => !name.StartsWith("Quorum.", StringComparison.Ordinal));

        Assert.DoesNotContain(others, name =>
            !name.StartsWith("System.", StringComparison.Ordinal) || name.StartsWith("System.Net", StringComparison.Ordinal));
    }

    private static IEnumerable<string> Floor(string name, string folders) => folders.Split(' ').Select(folder => $"{name}/{folder}");

    private static HashSet<string> Reachable(IReadOnlyList<FolderUse> uses, string start)
    {
        var reached = new HashSet<string> { start };
        while (uses.Where(use => reached.Contains(use.Folder)).Select(use => use.UsedFolder).Count(reached.Add) > 0) continue;
        return reached;
    }

    private static string Some(string[] uses) =>
        string.Join(", ", uses.Take(UsesShown)) + (uses.Length > UsesShown ? $" and {uses.Length - UsesShown} more" : "");

    private static string Explain(string project, IReadOnlyList<FolderUse> cyclic)
    {
        // The direction with the fewest uses is the one to remove.
        var lines = from use in cyclic
                    group $"{use.Type} uses {use.UsedType}" by $"{use.Folder} → {use.UsedFolder}" into direction
                    orderby direction.Count(), direction.Key
                    select $"  {direction.Key}: {Some([.. direction.Order(StringComparer.Ordinal)])}";
        return $"""
            Folders of {project} know each other in a cycle. Move a type so that each knows only those below it.
            {string.Join(Environment.NewLine, lines)}
            """;
    }
}
