using System.Text.Json;
using Quorum.LocalCloud.Tests.Specification;
using static Quorum.LocalCloud.Tests.Elasticsearch.SecuredCluster;

namespace Quorum.LocalCloud.Tests.Elasticsearch;

/// <summary>Tests permissions on simulated nodes. The end-to-end test <c>parity</c> checks the same rules on a real node.</summary>
public sealed class PermissionsTests(SecuredCluster cluster) : IClassFixture<SecuredCluster>
{
    private const string ReadAllRole = """{"indices":[{"names":"*","privileges":["read","view_index_metadata"]}]}""";
    private const string ShopOwnerRole = """{"indices":[{"names":"shop","privileges":["all"]}]}""";
    private const string MonitorRole = """{"cluster":["monitor"]}""";
    private const string NotModelled = "not modelled by the embedded Elasticsearch";

    [Theory]
    [InlineData(ReadAllRole, "GET /.security-7/_search", 403, "on restricted indices [.security-7]")]
    [InlineData(ShopOwnerRole, "GET /shop,.tasks,billing/_count", 403, "on indices [billing] and restricted indices [.tasks]")]
    [InlineData("superuser", "GET /.kibana_1/_doc/1", 200, "found")]
    [InlineData("superuser", "DELETE /.kibana_1", 403, "indices:admin/delete")]
    [InlineData("superuser", "PUT /.security-7", 403, "indices:admin/create")]
    [InlineData("viewer", "GET /shop/_count", 200, "count")]
    [InlineData("viewer", "GET /.dotted/_count", 403, "on indices [.dotted]")]
    [InlineData(MonitorRole, "GET /_index_template", 200, "index_templates")]
    [InlineData("""{"indices":[{"names":"*","privileges":["view_index_metadata"]}]}""", "GET /_resolve/index/shop", 200, "shop")]
    [InlineData("""{"indices":[{"names":"/sh(o|i)p/","privileges":["read"]}]}""", "GET /shop/_count", 200, "count")]
    [InlineData(ShopOwnerRole, "GET /_cat/recovery", 200, "shop")]
    [InlineData("""{"cluster":["cluster:monitor/health_api"]}""", "GET /_health_report/disk", 200, "unknown")]
    [InlineData(ShopOwnerRole, "HEAD /none-*", 200, "")]
    [InlineData(ShopOwnerRole, "GET /sh*/_doc/1", 400, "does not support wildcards")]
    [InlineData("""{"cluster":["cluster:monitor/nodes/stats"]}""", "GET /_nodes/stats/jvm", 200, "heap")]
    [InlineData("""{"cluster":["cluster:monitor/nodes/stats"]}""", "GET /_nodes/stats/fs", 403, "cluster:monitor/allocation/stats")]
    [InlineData("""{"cluster":["cluster:monitor/state"]}""", "GET /_cat/nodes", 403, "cluster:monitor/nodes/info")]
    [InlineData("""{"indices":[{"names":"*","privileges":["indices:data/write/delete"]}]}""", "DELETE /shop/_doc/2", 403, "write/bulk]")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Request_WithARole_GetsTheResponseOfARealNode(string role, string request, int status, string phrase)
    {
        var answer = await cluster.SendAsync(await cluster.NewUserAsync(role), request);

        Assert.Contains(phrase, answer.Text);
        Assert.Equal(status, answer.Status);
    }

    [Theory]
    [InlineData(ReadAllRole, "shop", "billing", "indices:data/write/reindex")]
    [InlineData(ShopOwnerRole, "billing", "shop", "indices:data/read/search")]
    [InlineData(ShopOwnerRole, "shop", "billing", "indices:data/write/bulk[s]")]
    [InlineData(ShopOwnerRole, "shop", "new", "indices:admin/auto_create")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Reindex_WithoutAPrivilege_IsDeniedThatAction(string role, string source, string target, string action)
    {
        var body = JsonSerializer.Serialize(new { source = new { index = source }, dest = new { index = target } });

        var answer = await cluster.SendAsync(await cluster.NewUserAsync(role), "POST /_reindex", body);

        Assert.Contains($"action [{action}] is unauthorized", answer.Text);
        Assert.Equal(403, answer.Status);
    }

    [Theory]
    [InlineData(ShopOwnerRole, "/_settings", "shop")]
    [InlineData(ShopOwnerRole, "/bill*/_settings", "")]
    [InlineData("viewer", "/_settings", "billing shop")]
    [InlineData(ReadAllRole, "/_settings", ".dotted billing shop")]
    [InlineData(ReadAllRole, "/*,-shop,-.*/_settings", "billing")]
    [InlineData(ReadAllRole, "/_settings?expand_wildcards=all", ".dotted billing hidden shop")]
    [InlineData("superuser", "/.*/_settings", ".dotted .kibana_1")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Wildcard_WithARole_ExpandsToThePermittedIndices(string role, string target, string indices)
    {
        var answer = await cluster.SendAsync(await cluster.NewUserAsync(role), $"GET {target}");

        Assert.Equal(200, answer.Status);
        Assert.Equal(indices, string.Join(' ', answer.Json!.AsObject().Select(index => index.Key).Order(StringComparer.Ordinal)));
    }

    [Fact]
    public async Task MultiGet_OfAForeignIndex_IsRefusedForEachDocument()
    {
        var answer = await cluster.SendAsync(await cluster.NewUserAsync(ShopOwnerRole), "POST /billing/_mget", """{"ids":["1"]}""");

        Assert.Equal(200, answer.Status);
        Assert.Contains("indices:data/read/mget[shard]", $"{answer.Json!["docs"]![0]!["error"]!["reason"]}");
    }

    [Theory]
    [InlineData("superuser", "GET /.security-7/_search", null)]
    [InlineData("superuser", "HEAD /shop/_doc/1", null)]
    [InlineData(ShopOwnerRole, "GET /shop,billing/_search?ignore_unavailable=true", null)]
    [InlineData(ShopOwnerRole, "POST /_security/user/_has_privileges", "{}")]
    [InlineData("enrich_user", "GET /_cluster/health", null)]
    [InlineData("""{"indices":[{"names":"/shop<1-9>?/","privileges":["read"]}]}""", "GET /shop/_count", null)]
    [InlineData("""{"indices":[{"names":"shop","privileges":["indices:data/write/*"]}]}""", "PUT /shop/_doc/2", """{"a":1}""")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Request_ForWhatTheSimulatorLacks_IsRefusedInItsOwnName(string role, string request, string? body)
    {
        var answer = await cluster.SendAsync(await cluster.NewUserAsync(role), request, body);

        Assert.Contains(NotModelled, answer.Text);
        Assert.Equal(400, answer.Status);
    }

    [Fact]
    public async Task RunAs_WithThePermission_HasOnlyTheOtherUsersPermissions()
    {
        var other = await cluster.NewUserAsync(ShopOwnerRole);

        var identity = await cluster.SendAsync(Elastic, "GET /_security/_authenticate", runAs: other);
        var health = await cluster.SendAsync(Elastic, "GET /_cluster/health", runAs: other);

        Assert.Equal(other, $"{identity.Json!["username"]}");
        Assert.Contains($"is unauthorized for user [elastic] run as [{other}]", health.Text);
    }

    [Theory]
    [InlineData(MonitorRole, Elastic, 403)]
    [InlineData("superuser", "no-such-user", 403)]
    [InlineData("superuser", "", 401)]
    public async Task RunAs_WithoutThePermissionOrTheUser_IsRefused(string role, string other, int status)
    {
        var answer = await cluster.SendAsync(await cluster.NewUserAsync(role), "GET /_cluster/health", runAs: other);

        Assert.Equal(status, answer.Status);
    }

    [Theory]
    [InlineData(" ann", 1, 400)]
    [InlineData("änn", 1, 400)]
    [InlineData("a", 508, 400)]
    [InlineData("a", 507, 200)]
    [InlineData("ann b@example.com", 1, 200)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Name_OfAUserOrARole_MustBePrintableAsciiWithoutOuterBlanks(string part, int times, int status)
    {
        var name = Uri.EscapeDataString(string.Concat(Enumerable.Repeat(part, times)));

        var user = await cluster.SendAsync(Elastic, $"PUT /_security/user/{name}", """{"password":"123456","roles":[]}""");
        var role = await cluster.SendAsync(Elastic, $"PUT /_security/role/{name}", "{}");

        Assert.Equal((status, status), (user.Status, role.Status));
    }

    [Theory]
    [InlineData("user/odd", """{"password":12345678,"roles":[]}""")]
    [InlineData("user/odd", """{"password":"123456","roles":[1]}""")]
    [InlineData("user/odd", """{"password":"123456","roles":[],"enabled":"no"}""")]
    [InlineData("user/odd", """{"password":"123456","roles":[],"metadata":"a"}""")]
    [InlineData("user/kibana", """{"password":"123456","roles":[]}""")]
    [InlineData("role/odd", """{"indices":[{"names":"a,b","privileges":["read"]}]}""")]
    [InlineData("role/odd", """{"indices":[{"names":"/(a/","privileges":["read"]}]}""")]
    public async Task Definition_ThatARealNodeRefuses_IsRefused(string path, string body)
    {
        var answer = await cluster.SendAsync(Elastic, $"PUT /_security/{path}", body);

        Assert.Equal(400, answer.Status);
        Assert.DoesNotContain(NotModelled, answer.Text);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task User_OnItself_MayChangeItsPasswordButNotDisableItself()
    {
        var plainUser = await cluster.NewUserAsync("{}");
        var admin = await cluster.NewUserAsync("superuser");
        var password = JsonSerializer.Serialize(new { password = RecordedCluster.Password });

        var own = await cluster.SendAsync(plainUser, $"PUT /_security/user/{plainUser}/_password", password);
        var foreign = await cluster.SendAsync(plainUser, $"PUT /_security/user/{admin}/_password", password);
        var disabled = await cluster.SendAsync(admin, $"PUT /_security/user/{admin}", """{"roles":[],"enabled":false}""");

        Assert.Equal((200, 403, 400), (own.Status, foreign.Status, disabled.Status));
    }

    [Fact]
    public async Task BuiltInUser_WithoutAPassword_ExistsButCannotUseTheBootstrapPassword()
    {
        Assert.Equal(200, (await cluster.SendAsync(Elastic, "GET /_security/user/kibana_system")).Status);
        Assert.Equal(401, (await cluster.SendAsync("kibana_system", "GET /")).Status);
    }
}
