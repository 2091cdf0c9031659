using System.Text.RegularExpressions;
using Quorum.Base.Cluster.Security;
using Quorum.Features.Logins;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.EndToEnd.Roles;

/// <summary>Checks the manual's claims about each role by sending requests that could disprove them.</summary>
internal static partial class RoleTests
{
    public static readonly IReadOnlyList<EndToEndTest> All =
    [
        RoleActionTests.EndToEndCase,
        new("role-smoke", "the smoke and metrics users get what their scripts and the manual ask for, and no document", SmokeAsync),
        new("role-application", "an application uses its own indices, and cannot take a name of another", ApplicationAsync),
        new("role-deploy", "the deploy user cannot give itself a way to people's documents", DeployAsync),
        RoleCommandTests.EndToEndCase,
    ];

    /// <summary>The role tests for the next major version, which has more actions. The first test creates the cluster.</summary>
    public static readonly IReadOnlyList<EndToEndTest> OnNextMajor =
    [
        new("role-cluster-9", $"three nodes of {Lab.NextMajor} form one cluster", RollTests.FirstDeployAsync),
        .. All.Select(test => test with { Name = $"{test.Name}-9" }),
    ];

    private const string ValueLeakingQuery = """{"query":{"prefix":{"iban.keyword":{"value":"","rewrite":"scoring_boolean"}}}}""";

    private static async Task<EndToEndResult> SmokeAsync(Lab lab)
    {
        await using var node = await UserRequests.OpenAsync(lab);
        node.CleanupPaths.Add("/billing-1");
        await node.MustSendAsync(UserRequests.Superuser, """PUT /billing-1/_doc/1?refresh {"iban":"DE02-private"}""");
        var smoke = await node.UserAsync(ClusterUse.Smoke);
        var metrics = await node.UserAsync(ClusterUse.Metrics);

        string[] deniedRequests =
        [
            $"POST /billing-1/_validate/query?rewrite=true {ValueLeakingQuery}",
            "GET /_tasks?detailed&filter_path=**.description", // A write task's description contains the document.
            "GET /billing-1/_search",
            "GET /billing-1/_termvectors/1",
        ];
        var monitoring = await node.UserAsync(Account.Monitoring("gauge"));
        await node.RequireRefusedAsync([smoke, metrics, monitoring, await node.UserAsync(ClusterUse.Deploy)], deniedRequests);

        var alarmRequests = FindRequests("src/Quorum.Infra/userdata/report.sh", ScriptRequestPattern());
        var documentedRequests = FindRequests("docs/guides/access.md", CurlRequestPattern());
        string[] commonRequests =
            ["GET /billing-1", "GET /billing-1/_mapping", "GET /_cat/aliases", "GET /_cluster/stats", "GET /_nodes/stats"];
        await node.RequireAllowedAsync(metrics, alarmRequests);
        await node.RequireAllowedAsync(smoke, [.. documentedRequests, .. commonRequests, "GET /_nodes/hot_threads?interval=10ms"]);
        return new($"{deniedRequests.Length} ways to a document are refused; the {alarmRequests.Count} requests of the alarms work");
    }

    private static async Task<EndToEndResult> ApplicationAsync(Lab lab)
    {
        await using var node = await UserRequests.OpenAsync(lab);
        node.CleanupPaths.AddRange(
            ["/store-1", "/store-2", "/store-3", "/billing-3", "/billing-4", "/billing-5", "/billing-6", "/billing-7"]);
        var storeUser = await node.UserAsync(Account.Application("store"));

        string[] commonRequests =
        [
            """PUT /store-1 {"settings":{"number_of_shards":2},"aliases":{"store-day":{"is_write_index":true}}}""",
            """PUT /store-1/_mapping {"properties":{"pages":{"type":"long"}}}""",
            """PUT /store-day/_doc/1?refresh {"title":"Emma"}""",
            """POST /store-1/_update/1 {"doc":{"pages":474}}""",
            """POST /store-1/_analyze {"text":"Emma"}""",
            """POST /store-2/_doc {"title":"Persuasion"}""",
            """POST /_aliases {"actions":[{"add":{"index":"store-2","alias":"store"}}]}""",
            "GET /store-*/_search", "GET /store-1", "GET /store-1/_stats", "POST /store-1/_forcemerge", "POST /store-1/_cache/clear",
            "POST /store-2/_close", "POST /store-2/_open", "DELETE /store-2",
            """PUT /store-1/_settings {"index.blocks.write":true}""",
        ];
        await node.RequireAllowedAsync(storeUser, commonRequests);

        string[] deniedRequests =
        [
            """POST /store-1/_clone/billing-4 {"aliases":{"billing":{}}}""",
            """POST /store-1/_split/billing-5 {"settings":{"index.number_of_shards":4}}""",
            "POST /store-1/_shrink/billing-6",
            "POST /store-day/_rollover/billing-3",
            "PUT /billing-7",
            "PUT /store-1/_alias/billing-8",
            """PUT /store-2 {"aliases":{"billing-9":{}}}""",
            """PUT /_index_template/store {"index_patterns":["store-*"]}""",
            """PUT /_ingest/pipeline/store {"processors":[]}""",
            "GET /_nodes/http",
        ];
        await node.RequireRefusedAsync([storeUser], deniedRequests);

        await node.UserAsync(Account.Application("store").WithPermissions(ApplicationRights.Rollover));
        await node.RequireAllowedAsync(storeUser, ["POST /store-day/_rollover/store-3"]);
        return new($"{commonRequests.Length} usual requests work, {deniedRequests.Length} are refused, and rollover works on request");
    }

    private static async Task<EndToEndResult> DeployAsync(Lab lab)
    {
        await using var node = await UserRequests.OpenAsync(lab);
        node.CleanupPaths.AddRange(
            ["/quorum-x-1", "/billing-2", "/billing-3", "/_index_template/x", "/_component_template/x", "/_ingest/pipeline/x"]);
        await node.MustSendAsync(
            UserRequests.Superuser, """PUT /quorum-x-1 {"aliases":{"quorum-y":{}},"settings":{"index.blocks.write":true}}""");

        string[] deniedRequests =
        [
            """PUT /_index_template/x {"index_patterns":["billing-*"],"template":{"aliases":{"quorum-x":{}}}}""",
            """PUT /_component_template/x {"template":{"aliases":{"quorum-x":{}}}}""",
            """PUT /_ingest/pipeline/x {"processors":[]}""",
            "POST /quorum-x-1/_clone/billing-2",
            "POST /quorum-y/_rollover/billing-3",
            "POST /_snapshot/quorum/any/_restore",
        ];
        await node.RequireRefusedAsync([await node.UserAsync(ClusterUse.Deploy)], deniedRequests);
        return new($"{deniedRequests.Length} ways to people's documents are refused");
    }

    private static List<string> FindRequests(string file, Regex pathPattern)
    {
        var text = File.ReadAllText(Path.Combine(ProcessRun.Repository, file));
        foreach (Match variable in ShellVariable().Matches(text).Reverse())
            text = text.Replace($"${variable.Groups["name"]}", variable.Groups["value"].Value, StringComparison.Ordinal);

        // In the shell script, $1 is the snapshot repository, and the arithmetic expression is a timestamp.
        text = ShellArithmetic().Replace(text, "1").Replace("$1", "quorum", StringComparison.Ordinal);

        var requests = pathPattern.Matches(text).Select(match => $"GET /{match.Groups["path"].Value}").ToList();
        Require(requests.Count > 0, $"no request was found in {file}");
        return requests;
    }

    // A double-quoted value is matched only if it is a query string, because the others are not used in request paths.
    [GeneratedRegex("""\b(?<name>[a-z]+)=('(?<value>[^']+)'|"(?<value>\w+=[^"]+)")""")]
    private static partial Regex ShellVariable();

    [GeneratedRegex(@"\$\(\(\$\(date .*\)\)")]
    private static partial Regex ShellArithmetic();

    [GeneratedRegex("""\$\(ask ['"]?(?<path>_[^'" )]+)""")]
    private static partial Regex ScriptRequestPattern();

    [GeneratedRegex("""build\.sh Curl "?/(?<path>_[^"\s]+)""")]
    private static partial Regex CurlRequestPattern();
}
