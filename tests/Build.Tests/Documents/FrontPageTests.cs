using Quorum.Settings;

namespace Build.Tests.Documents;

/// <summary>The sample files in the README work exactly as they are written.</summary>
public sealed class FrontPageTests
{
    private readonly IReadOnlyDictionary<string, string> _files = new Page("README.md").Files;

    [Fact]
    public void Profile_OfTheReadme_IsAClusterOnAws()
    {
        var input = Given.Read("", "", _files[".nuke/parameters.prod.json"]);

        var settings = SettingsReader.Read(input.Root, "prod", input.Text);

        Assert.Empty(input.Problems);
        Assert.Equal((CloudKind.Aws, "search-prod"), (settings.Cloud, settings.ClusterName));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Users_OfTheReadme_AreInThePlan()
    {
        const string users = "cluster/users.yml";
        await using var copy = new RepositoryCopy();
        copy.Write(users, _files[users]);

        var plan = await copy.RunAsync("Plan");

        Assert.True(plan.ExitCode == 0, plan.All);
        Assert.Contains("user shop", plan.All);
    }
}
