namespace Quorum.Scenarios.Features.Logins;

/// <summary>Tests the login of a metrics collector. The end-to-end test <c>prometheus</c> uses a real collector.</summary>
public sealed class MonitoringTests : LabScenario
{
    private const string Command = "Monitoring --monitoring-name prometheus";

    internal override Shape Shape => Shape.WithBooks;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Login_WithTheFilesForEcs_SeesStatisticsAndNoDocument(bool isDeclared)
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        if (isDeclared) logins.Declare("users.yml", "prometheus: {monitoring: true, api_key: true}");
        await logins.ApplyDeclarationsAsync();

        await Lab.MustAsync(isDeclared ? Command : $"{Command} --login-key true");

        var files = Directory.GetFiles(Lab.PathOf("artifacts/applications/prometheus")).Select(Path.GetFileName);
        Assert.Equal(["ca.crt", "container.json", "env.sh", "policy.json"], files.Order());
        foreach (var login in new[] { await logins.BasicAuthAsync("prometheus"), await logins.KeyAsync("prometheus") })
        {
            foreach (var request in new[] { "GET /_nodes/stats", "GET /_cat/shards", "GET /_snapshot/quorum/_all" })
                Assert.Equal((request, 200), (request, await logins.StatusAsync(login, request)));
            foreach (var request in new[] { "GET /_tasks", "GET /books/_search", "DELETE /books", "GET /_security/user" })
                Assert.Equal((request, 403), (request, await logins.StatusAsync(login, request)));
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Login_IsRemovedOnlyByItsOwnCommand_AndTakesItsRoleAlong()
    {
        await Lab.MustAsync(Command);

        var other = await Lab.RunAsync("Reader --reader-name prometheus --login-action remove");
        await Lab.MustAsync($"{Command} --login-action remove");

        Assert.Contains("belongs to a metrics collector", other.Output);
        Assert.DoesNotContain("prometheus", await Lab.SendAsync("GET", "/_security/role"));
    }
}
