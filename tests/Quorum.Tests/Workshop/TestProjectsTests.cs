using Quorum.Tests.Images;
using Quorum.Workshop.Testing;

namespace Quorum.Workshop.Tests;

public sealed class TestProjectsTests
{
    [Theory]
    [InlineData("Story.Tests", "Scenario.Tests")]
    [InlineData("story.tests", "Scenario.Tests")]
    [InlineData("BadDay.Tests", "Scenario.Tests")]
    [InlineData("Build.Tests", "Build.Tests")]
    public void Name_OfAnyRelease_SelectsAnExistingProject(string givenName, string expected)
    {
        var project = TestProjects.CurrentName(givenName);

        Assert.Equal(expected, project);
        Assert.True(File.Exists(Path.Combine(Repository.Root, "tests", expected, $"{expected}.csproj")));
    }
}
