namespace Quorum.Scenarios.EndToEnd;

/// <summary>Runs the migration of <c>extending.md</c> as a team's build, on a cluster with TLS and authentication.</summary>
internal static class MigrationEndToEnd
{
    public static readonly EndToEndTest EndToEndCase =
        new("own-migration", "a team's target creates an index and an alias, directly and through the tunnel", RunAsync);

    private static async Task<EndToEndResult> RunAsync(Lab lab)
    {
        var build = new CompiledBuild(lab.Copy);
        build.CompileBuildWith(new Page("docs/guides/extending.md").Files["build/Migrate.cs"]);
        string[] throughTheTunnel = ["--cluster-access", "ssm", "--session-plugin", RealPlugin.Require()];
        var commandsBefore = await TunnelTests.CountCommandsAsync(lab);

        foreach (var route in (string[][])[[], throughTheTunnel])
        {
            Assert.Matches("Migrate +Done .* created: products-1", await build.RunAsync(["Migrate", .. route]));
            Assert.Contains("products-1", await lab.SendAsync("GET", "/products/_alias"));
            Assert.DoesNotContain("created", await build.RunAsync(["Migrate", .. route]));
            await lab.SendAsync("DELETE", "/products-1");
        }

        Assert.Equal(commandsBefore, await TunnelTests.CountCommandsAsync(lab));
        return new(EndToEndCase.Description);
    }
}
