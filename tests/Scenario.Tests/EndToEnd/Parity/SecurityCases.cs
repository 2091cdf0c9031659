using System.Text.Json;
using System.Text.Json.Nodes;

namespace Quorum.Scenarios.EndToEnd.Parity;

/// <summary>
/// Security cases that testing each route does not cover: run-as, unusual names and passwords, index patterns, built-in roles, and users
/// who change their own account.
/// </summary>
internal sealed class SecurityCases(Comparison comparison, Fixture fixture)
{
    private const string Users = "/_security/user", Roles = "/_security/role";

    private static readonly Request WhoAmI = new("GET", "/_security/_authenticate");
    private static readonly Request Health = new("GET", "/_cluster/health");

    private static readonly string[] OddNames =
    [
        " parity", "parity ", "par ity", "pärity", "parity\t", "Parity", "parity:a", "parity@example.com", "parity*", "_parity",
        "parity".PadRight(507, 'y'), "parity".PadRight(508, 'y'), "parity".PadRight(1025, 'y'),
    ];

    private static readonly string[] BuiltInUsers =
        ["kibana", "kibana_system", "logstash_system", "beats_system", "apm_system", "remote_monitoring_user", "_system", "_xpack"];

    /// <summary>Unusual passwords, written as JSON values.</summary>
    private static readonly string[] OddPasswords =
        ["\"\"", "\"12345\"", "\"123456\"", "\"      \"", "\"pässwört\"", "\"a:b:c:d\"", "12345678", "true", "null", "[\"123456\"]", "{}"];

    private static readonly string[] OddUserBodies =
    [
        """{}""", """{"roles":null}""", """{"roles":"viewer"}""", """{"roles":[1]}""", """{"roles":[" viewer"]}""",
        """{"roles":["no-such-role"]}""", """{"roles":[],"enabled":"no"}""", """{"roles":[],"metadata":{"_a":1}}""",
        """{"roles":[],"metadata":"a"}""", """{"roles":[],"full_name":"A","email":"a@example.com"}""",
    ];

    private static readonly string[] IndexPatterns =
    [
        "parity-ow?", "parity\\-own", "parity-\\*", "PARITY-*", "-parity-own", ".*", "*", "/parity-(own|x)/", "/.*-parity/", "/[a-g].+/",
        "/parity/", "/^parity-own$/", "/~(parity-.*)/", "/@&~(\\..*)/", "/parity-\\w{3}/", "/parity", "/(parity/", "parity-own,x",
    ];

    /// <summary>Elasticsearch requests that the simulator has no route for, or could mistake for a route with a similar path.</summary>
    private static readonly Request[] UnmodelledRequests =
    [
        new("GET", $"/{Fixture.AppIndex}"), new("GET", $"/{Fixture.AppIndex}/_mapping"), new("GET", "/_alias"), new("GET", "/_nodes/usage"),
        new("GET", "/_nodes/_local/usage"), new("GET", "/_nodes/_local/os"), new("GET", "/_nodes/plugins"),
        new("POST", $"/{Fixture.AppIndex}/_update/1", """{"doc":{}}"""), new("HEAD", $"/{Fixture.AppIndex}/_doc/1"),
        new("GET", $"/{Fixture.AppIndex},parity-none/_search?ignore_unavailable=true"),
        new("GET", $"/{Fixture.AppIndex}/_doc/1?_source=false"),
        new("GET", $"{Users}/_has_privileges", """{"cluster":["monitor"]}"""),
        new("POST", $"{Users}/_has_privileges", """{"cluster":["monitor"]}"""),
        new("POST", $"/_snapshot/{Fixture.ResourceName}/_cleanup"),
        new("GET", $"{Users}/kibana_system"), new("GET", "/_security/service/elastic/fleet-server/credential"),
    ];

    public async Task RunAsync(IReadOnlyList<Login> logins)
    {
        foreach (var login in logins)
        {
            await RunAsAsync(login);
            foreach (var request in UnmodelledRequests) await comparison.CompareAsync(login, request);
            await comparison.CompareAsync(login, WriteOfNewField());
        }

        await RunAsAsync(await fixture.LoginWithRoleAsync(new { run_as = new[] { "parity-*" } }));
        await NodeStatsAsync();
        await NamesAsync();
        await PasswordsAsync();
        await SelfServiceAsync();
        await PatternsAsync();
        await BuiltInRolesAsync();
        await CompareWritesAsync();
    }

    private static Request WriteOfNewField() => new("PUT", $"/{Fixture.AppIndex}/_doc/1", $$"""{"f{{Guid.NewGuid():N}}":1}""")
    {
        Note = "a new field",
    };

    private static Request Put(string target, object body, string? note = null) =>
        new("PUT", target, JsonSerializer.Serialize(body)) { Note = note };

    private async Task RunAsAsync(Login login)
    {
        foreach (var other in new[] { "elastic", Fixture.ResourceName, "parity-quorum_metrics", "parity-unknown", "" })
        {
            await comparison.CompareAsync(login, WhoAmI with { RunAs = other });
            await comparison.CompareAsync(login, Health with { RunAs = other });
        }
    }

    /// <summary>Compares requests for node statistics, whose required permissions depend on the requested metrics.</summary>
    private async Task NodeStatsAsync()
    {
        string[] cluster = ["cluster:monitor/state", "cluster:monitor/nodes/*"];
        var user = await fixture.LoginWithRoleAsync(new { cluster });
        foreach (var target in new[] { "/_nodes/stats", "/_nodes/stats/fs", "/_nodes/stats/jvm", "/_cat/nodes?h=name,heap.percent" })
            await comparison.CompareAsync(user, new("GET", target));
    }

    private async Task NamesAsync()
    {
        foreach (var name in OddNames.Select(Uri.EscapeDataString))
        {
            await PutAndDeleteAsync($"{Users}/{name}", new { password = fixture.Password, roles = Array.Empty<string>() });
            await PutAndDeleteAsync($"{Roles}/{name}", new { });
        }

        // The request has no password, so it cannot change a built-in user.
        foreach (var name in BuiltInUsers) await PutAndDeleteAsync($"{Users}/{name}", new { roles = Array.Empty<string>() });
    }

    private async Task PutAndDeleteAsync(string target, object body)
    {
        await comparison.CompareAsync(comparison.Superuser, Put(target, body));
        await comparison.CompareAsync(comparison.Superuser, new("DELETE", target));
    }

    private async Task PasswordsAsync()
    {
        const string user = $"{Users}/{Fixture.ResourceName}";
        foreach (var password in OddPasswords)
        {
            var note = $"the password {password}";
            await comparison.CompareAsync(
                comparison.Superuser, new("PUT", user, $$"""{"password":{{password}},"roles":[]}""") { Note = note });
            await comparison.CompareAsync(
                comparison.Superuser, new("PUT", $"{user}/_password", $$"""{"password":{{password}}}""") { Note = note });
        }

        foreach (var body in OddUserBodies) await comparison.CompareAsync(comparison.Superuser, new("PUT", user, body) { Note = body });
    }

    private async Task SelfServiceAsync()
    {
        const string name = "parity-self", user = $"{Users}/{name}";
        var self = await fixture.CreateUserAsync(name);
        await comparison.CompareAsync(self, Put($"{user}/_password", new { password = fixture.Password }));
        await comparison.CompareAsync(self, Put($"{Users}/_password", new { password = fixture.Password }));
        await comparison.CompareAsync(self, new("GET", user));

        string[] roles = ["superuser"];
        await comparison.ArrangeAsync(Put(user, new { roles }));
        await comparison.CompareAsync(self, Put(user, new { roles, enabled = false }, "disables itself"));
        await comparison.CompareAsync(self, WhoAmI);

        await comparison.ArrangeAsync(Put(user, new { roles, enabled = false }));
        await comparison.CompareAsync(self, WhoAmI with { Note = "disabled" });
        await comparison.CompareAsync(comparison.Superuser, Health with { RunAs = name });

        await comparison.ArrangeAsync(Put(user, new { roles, enabled = true }));
        await comparison.CompareAsync(self, new("DELETE", user));
        await comparison.CompareAsync(self, WhoAmI with { Note = "deleted" });
    }

    private async Task PatternsAsync()
    {
        const string name = "parity-pattern";
        var user = await fixture.UserWithRoleAsync(name, new JsonObject());
        foreach (var pattern in IndexPatterns)
        {
            var role = new { indices = new[] { new { names = new[] { pattern }, privileges = new[] { "read" } } } };
            var put = await comparison.CompareAsync(comparison.Superuser, Put($"{Roles}/{name}", role, pattern));
            if (!put.Real.IsSuccess || !put.Simulated.IsSuccess) continue;

            foreach (var index in new[] { "*", Fixture.AppIndex, Fixture.DottedIndex, ".tasks" })
                await comparison.CompareAsync(user, new("GET", $"/{index}/_search?size=100") { Note = $"may read {pattern}" });
        }
    }

    private async Task BuiltInRolesAsync()
    {
        Request[] requests =
        [
            Health, new("GET", "/_index_template"), new("GET", "/_snapshot"), new("GET", "/_ingest/pipeline/parity-none"),
            new("GET", "/*parity*/_settings"), new("GET", $"/{Fixture.AppIndex}/_count"), new("GET", $"/{Fixture.DottedIndex}/_count"),
        ];

        var listed = await comparison.ArrangeAsync(new("GET", Roles));
        foreach (var role in listed.Real.Fields.Where(role => role.Value?["metadata"]?["_reserved"] is not null))
            await fixture.WithBuiltInRoleAsync(role.Key, user =>
                Task.WhenAll(requests.Select(request => comparison.CompareAsync(user, request))));
    }

    /// <summary>Compares writes that also need permission to create the index or to add fields to its mapping.</summary>
    private async Task CompareWritesAsync()
    {
        string[][] permissions =
        [
            ["create_doc"], ["create"], ["index"], ["delete"], ["create_doc", "auto_configure"], ["write", "create_index"],
            ["indices:data/write/*"], ["indices:data/write/*", "indices:admin/auto_create", "indices:admin/mapping/auto_put"],
        ];
        const string newIndexPath = "/parity-fresh";

        foreach (var privileges in permissions)
        {
            var writer = await fixture.LoginWithRoleAsync(new { indices = new[] { new { names = "parity-*", privileges } } });
            await comparison.CompareAsync(writer, WriteOfNewField());
            await comparison.CompareAsync(writer, WriteOfNewField() with { Method = "POST", Target = $"/{Fixture.AppIndex}/_doc" });
            await comparison.CompareAsync(writer, new("DELETE", $"/{Fixture.AppIndex}/_doc/none"));
            await comparison.CompareAsync(writer, new("POST", $"{newIndexPath}/_doc", "{}"));
            await comparison.RemoveAsync(newIndexPath);
        }
    }
}
