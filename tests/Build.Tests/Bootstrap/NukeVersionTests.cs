using System.Reflection;
using System.Text.Json.Nodes;
using Quorum.Build;

namespace Build.Tests.Bootstrap;

/// <summary>The lab loads the build into the process of a test, and a process can have only one version of Nuke.</summary>
public sealed class NukeVersionTests
{
    /// <summary>This compares the requests, because different ones give the same version on a feed that has only one.</summary>
    [Fact]
    public void Project_ThatUsesTheLab_RequestsTheSameVersionsAsTheBuild()
    {
        var ofTheBuild = RequestedBy("build");

        Assert.NotNull(ofTheBuild);
        Assert.Equal(ofTheBuild, RequestedBy("tests/Build.Tests"));
    }

    [Fact]
    public void Process_ThatLoadsTheBuild_HasTheVersionOfTheBuild() =>
        Assert.Equal(ReferencedBy(Given.Program.Assembly), typeof(Nuke.Common.NukeBuild).Assembly.GetName().Version);

    [Fact]
    public void Library_ThatIsPacked_IsCompiledAgainstTheOldestVersion() =>
        Assert.Equal(new Version(8, 0, 0, 0), ReferencedBy(typeof(QuorumBuild).Assembly));

    private static Version? ReferencedBy(Assembly assembly) =>
        assembly.GetReferencedAssemblies().Single(reference => reference.Name == "Nuke.Build").Version;

    private static string? RequestedBy(string project)
    {
        var assets = JsonNode.Parse(File.ReadAllText(Path.Combine(ProcessRun.Repository, project, "obj", "project.assets.json")))!;
        var framework = assets["project"]!["frameworks"]!.AsObject().Single().Value!;
        return (string?)framework["dependencies"]!["Nuke.Common"]?["version"];
    }
}
