using System.Net;
using Quorum.Base.Running;
using Quorum.Features.Inspection;
using Quorum.Foundation;

namespace Quorum.Scenarios.Features.Inspection;

/// <summary>The client that a team's own target gets, on a cluster with security.</summary>
public sealed class TeamAccessTests : LabScenario
{
    [Fact]
    public async Task Client_OfAnApplication_HasItsRightsWhileTheFirstNodeIsDown()
    {
        await Lab.MustAsync("Application --application-name shop");
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        using var client = await OpenAsync(context, "shop");
        await Lab.StopAsync("es-a1");
        await Lab.UntilAsync(status => status.Master is [_, ..] and not "es-a1");

        using var own = await client.PutAsJsonAsync("shop-1", new { });
        using var foreign = await client.PutAsJsonAsync("payroll", new { });
        using var missing = await client.GetAsync("shop-2/_count");

        Assert.Equal(
            [HttpStatusCode.OK, HttpStatusCode.Forbidden, HttpStatusCode.NotFound],
            [own.StatusCode, foreign.StatusCode, missing.StatusCode]);
    }

    [Fact]
    [NeedsProcess("the tunnel")]
    public async Task Write_ThroughTheTunnelWhileTheFirstNodeIsDown_ReachesAnother()
    {
        using var context = new StageContext(Lab.Settings with { Access = "ssm", SessionPlugin = RealPlugin.Require() }, Lab.Clock);
        using var client = await OpenAsync(context, "elastic");
        await Lab.StopAsync("es-a1");
        await Lab.UntilAsync(status => status.Master is [_, ..] and not "es-a1");

        using var created = await client.PutAsJsonAsync("shop-1", new { });

        Assert.Equal(HttpStatusCode.OK, created.StatusCode);
    }

    [Theory]
    [InlineData("nobody", "direct", "nobody has no login")]
    [InlineData("../ca-key", "direct", "login = ../ca-key: expected")]
    [InlineData("elastic", "ssm", "RunCommand would keep the requests")]
    public async Task Client_WithoutALoginOrAPrivateRoute_IsRefused(string login, string access, string reason)
    {
        using var context = new StageContext(Lab.Settings with { Access = access, SessionPlugin = "no-such-plugin" }, Lab.Clock);

        var refusal = await Assert.ThrowsAnyAsync<StageException>(() => OpenAsync(context, login));

        Assert.Contains(reason, refusal.Message);
    }

    private Task<HttpClient> OpenAsync(StageContext context, string login) =>
        TeamClient.OpenAsync(new(context, new(), new NoOutput(), Lab.Cancellation), login, isDryRun: false, _ => Task.CompletedTask);
}
