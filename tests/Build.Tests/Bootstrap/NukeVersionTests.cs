using System.Reflection;
using System.Text.Json.Nodes;
using Quorum.Build;

namespace Build.Tests.Bootstrap;

/// <summary>Tests must use the same Nuke version as the build, because they load the build into their own process.</summary>
public sealed class NukeVersionTests
{
    /// <summary>
    /// Compares the requested versions, because a feed with only one version of Nuke resolves different requests to that same version.
    /// </summary>
    [Fact]
    public void Project_ThatUsesTheLab_RequestsTheSameVersionsAsTheBuild()
    {
        var buildVersion = RequestedNukeVersion("build");

        Assert.NotNull(buildVersion);
        Assert.Equal(buildVersion, RequestedNukeVersion("tests/Build.Tests"));
    }

    [Fact]
    public void Process_ThatLoadsTheBuild_HasTheVersionOfTheBuild() =>
        Assert.Equal(ReferencedNukeVersion(TestInput.BuildType.Assembly), typeof(Nuke.Common.NukeBuild).Assembly.GetName().Version);

    [Fact]
    public void Library_ThatIsPacked_IsCompiledAgainstTheOldestVersion() =>
        Assert.Equal(new Version(8, 0, 0, 0), ReferencedNukeVersion(typeof(QuorumBuild).Assembly));

    private static Version? ReferencedNukeVersion(Assembly assembly) =>
        assembly.GetReferencedAssemblies().Single(reference => reference.Name == "Nuke.Build").Version;

    private static string? RequestedNukeVersion(string project)
    {
        var assets = JsonNode.Parse(File.ReadAllText(Path.Combine(ProcessRun.Repository, project, "obj", "project.assets.json")))!;
        var framework = assets["project"]!["frameworks"]!.AsObject().Single().Value!;
        return (string?)framework["dependencies"]!["Nuke.Common"]?["version"];
    }
}
