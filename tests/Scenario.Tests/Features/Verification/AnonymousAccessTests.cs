using System.Net;
using Quorum.Base.Clients.Access;
using Quorum.Base.Cluster.Security;
using Quorum.Scenarios.EndToEnd;

namespace Quorum.Scenarios.Features.Verification;

/// <summary>Tests what Quorum says about a role that Elasticsearch gives to requests without a login.</summary>
public sealed class AnonymousAccessTests : LabScenario
{
    private const string Setting = "xpack.security.authc.anonymous.roles", Role = "visitor", Check = "anonymous-access";
    private const string Option = "anonymousRoles";

    internal static readonly EndToEndTest EndToEndCase = EndToEndTest.Of<AnonymousAccessTests>(
        "anonymous-access", "Verify fails exactly when a request without a login may write",
        scenario => scenario.Verify_WithAnAnonymousRole_FailsExactlyIfThatRoleMayWrite());

    [Fact]
    public async Task Verify_WithAnAnonymousRole_FailsExactlyIfThatRoleMayWrite()
    {
        var configuration = File.ReadAllText(Lab.ConfigPath);
        var withoutRole = await Lab.MustAsync("Verify");
        GiveToEverybody(Role);

        // A node reads the unquoted word as a Boolean, so Quorum must not refuse it.
        Lab.SetNodeSetting("action.destructive_requires_name: yes");
        await Lab.MustAsync("Deploy");

        await SetRoleAsync(cluster: "monitor", index: "read");
        var reader = await Lab.MustAsync("Verify");
        await Lab.CreateIndexAsync("guestbook");
        Assert.Equal(HttpStatusCode.Forbidden, await DeleteWithoutALoginAsync("/guestbook"));

        await SetRoleAsync(cluster: "manage_index_templates", index: "read");
        var templateWriter = await Lab.RunAsync("Verify --dry-run");

        await SetRoleAsync(cluster: "monitor", index: "delete_index");
        var indexWriter = await Lab.RunAsync("Verify");
        Assert.Equal(HttpStatusCode.OK, await DeleteWithoutALoginAsync("/guestbook"));

        Assert.Matches($"{Check}.*needs a login", withoutRole.Output);
        Assert.Matches($"{Check}.*may only read", reader.Output);
        Assert.False(templateWriter.Succeeded || indexWriter.Succeeded, Lab.Transcript);
        Assert.Matches($"{Check}: .*without a login may write.*manage_index_templates", templateWriter.Output);
        Assert.Matches($"{Check}: .*without a login may write.*delete_index", indexWriter.Output);

        // Other tests share the real cluster.
        if (!Lab.IsReal) return;

        await Lab.SendAsync("DELETE", $"/_security/role/{Role}");
        File.WriteAllText(Lab.ConfigPath, configuration);
        Lab.SetInfraOption(Option, null);
        await Lab.MustAsync("Deploy");
    }

    [Theory]
    [InlineData($"{Setting}: superuser", "", "Plan")]
    [InlineData($"{Setting}: superuser", "", "Deploy --allow anonymousRoles+superuser")]
    [InlineData($"{Setting}: [viewer, superuser]", "viewer", "Deploy")]
    [InlineData($"{Setting}.0: superuser", "super,superuser-2", "Deploy")]
    [InlineData("ENV ES_SETTING_XPACK_SECURITY_AUTHC_ANONYMOUS_ROLES=superuser", "", "Deploy")]
    public async Task Role_ThatTheProfileDoesNotList_IsRefused(string line, string listed, string command)
    {
        if (line.StartsWith("ENV", StringComparison.Ordinal)) File.AppendAllText(Lab.PathOf("images/elasticsearch/Dockerfile"), line);
        else Lab.SetNodeSetting(line);
        if (listed != "") Lab.SetInfraOption(Option, listed);

        var run = await Lab.RunAsync(command);

        Assert.False(run.Succeeded, run.Output);
        Assert.Matches($"gives the privileges of superuser to every request.*Application.*Reader.*Monitoring.*{Option}", run.Output);
        Assert.Equal(HttpStatusCode.Unauthorized, await DeleteWithoutALoginAsync("/guestbook"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Superuser_ThatTheProfileLists_IsDeployedWithoutAWarningAndFailsVerify()
    {
        Lab.SetNodeSetting($"{Setting}: viewer, superuser");
        Lab.SetInfraOption(Option, "superuser,viewer");

        foreach (var command in (string[])["Plan", "Deploy", "Deploy --allow es-a1-data"])
            Assert.DoesNotMatch("(?i)warning.*anonymous", (await Lab.MustAsync(command)).Output);

        Assert.Matches($"{Check}: .*may write", (await Lab.RunAsync("Verify")).Output);
    }

    [Theory]
    [InlineData("viewer", true)]
    [InlineData("superuser", false)]
    [NeedsProcess("the bastion's shell", Tier.Scheduled)]
    public async Task Verify_ThroughRunCommand_AsksWithoutALogin(string role, bool passes)
    {
        GiveToEverybody(role);
        await Lab.MustAsync("Deploy");

        var verify = await Lab.RunAsync("Verify --cluster-access ssm");

        Assert.Equal(passes, verify.Succeeded);
        Assert.Matches($"{Check}.*without a login may {(passes ? "only read" : "write")}", verify.Output);
    }

    [Fact]
    [FromNothing]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Verify_OfAClusterWithoutSecurity_SkipsTheCheck()
    {
        Lab.Set("ClusterSecurity", "off");
        await Lab.MustAsync("Deploy");

        Assert.Matches($"{Check}.*no security", (await Lab.MustAsync("Verify")).Output);
    }

    private void GiveToEverybody(string role)
    {
        Lab.SetNodeSetting($"{Setting}: {role}");
        Lab.SetInfraOption(Option, role);
    }

    private async Task<HttpStatusCode> DeleteWithoutALoginAsync(string path)
    {
        using var superuser = await Lab.HttpAsync();
        var ca = (await Lab.LoginAsync(ClusterUse.Admin))!.CaPem;
        var network = EmbeddedNetwork.Of(Lab.Settings)!;
        using var stranger = new HttpClient(DirectAccess.Create(network.ConnectAsync, ca, credentials: null, new(), connectsAnew: false));
        using var response = await stranger.DeleteAsync(new Uri(superuser.BaseAddress!, path), Lab.Cancellation);
        return response.StatusCode;
    }

    private Task<string> SetRoleAsync(string cluster, string index) => Lab.SendAsync("PUT", $"/_security/role/{Role}", $$"""
        {"cluster":["{{cluster}}"],"indices":[{"names":["guest*"],"privileges":["view_index_metadata","{{index}}"]}]}
        """);
}
