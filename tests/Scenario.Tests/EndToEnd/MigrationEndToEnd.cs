namespace Quorum.Scenarios.EndToEnd;

/// <summary>Runs the migration of <c>extending.md</c> as a team's build, on a cluster with TLS and authentication.</summary>
internal static class MigrationEndToEnd
{
    public static readonly EndToEndTest EndToEndCase =
        new("own-migration", "a team's target writes documents, directly and through the tunnel", RunAsync);

    private static async Task<EndToEndResult> RunAsync(Lab lab)
    {
        var build = new CompiledBuild(lab.Copy);
        build.CompileBuildWith(new Page("docs/guides/extending.md").Files["build/Migrate.cs"]);
        string[] throughTheTunnel = ["--cluster-access", "ssm", "--session-plugin", RealPlugin.Require()];
        var commandsBefore = await TunnelTests.CountCommandsAsync(lab);

        foreach (var route in (string[][])[[], throughTheTunnel])
        {
            Assert.Matches("Migrate +Done .* countries: 2", await build.RunAsync(["Migrate", .. route]));
            Assert.Contains("Japan", await lab.SendAsync("GET", "/countries/_doc/jp"));
            await build.RunAsync(["Migrate", .. route]);
            Assert.Equal(2, (int)(await lab.GetAsync("/countries/_doc/jp"))["_version"]!);
            await lab.SendAsync("DELETE", "/countries");
        }

        Assert.Equal(commandsBefore, await TunnelTests.CountCommandsAsync(lab));
        return new(EndToEndCase.Description);
    }
}
