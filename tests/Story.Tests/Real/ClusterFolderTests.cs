using Quorum.Foundation;
using static Quorum.Testing.PromiseBrokenException;

namespace Quorum.Stories.Real;

/// <summary>The folder <c>cluster/</c> on nodes that have Elastic's own parsers and security.</summary>
internal static class ClusterFolderTests
{
    public static readonly ContainerTest Applied =
        new("cluster-folder", "Deploy applies a file of each kind in cluster/, and a second Deploy changes nothing", ApplyAsync);

    /// <summary>A file, its content, and a request whose answer must have these words once the file is applied.</summary>
    private static readonly (string File, string Content, string Request, string Words)[] Files =
    [
        ("settings.json", """{ "persistent": { "search.max_buckets": 20000 } }""", "/_cluster/settings", "20000"),
        (
            "ilm/month.json",
            """{ "policy": { "phases": { "delete": { "min_age": "30d", "actions": { "delete": {} } } } } }""",
            "/_ilm/policy/month",
            "30d"),
        ("ingest/plain.json", """{ "description": "changes nothing", "processors": [] }""", "/_ingest/pipeline/plain", "changes nothing"),
        (
            "component-templates/customer.json",
            """{ "template": { "mappings": { "properties": { "customer": { "type": "keyword" } } } } }""",
            "/_component_template/customer",
            "keyword"),
        (
            "index-templates/orders.json",
            """{ "index_patterns": ["orders-*"], "composed_of": ["customer"], "template": { "settings": { "number_of_shards": 2 } } }""",
            "/_index_template/orders",
            "orders-*"),
        (
            "slm/weekly.json",
            """{ "schedule": "0 0 3 ? * SUN", "name": "<weekly-{now/d}>", "repository": "quorum" }""",
            "/_slm/policy/weekly",
            "SUN"),
        (
            "roles/auditor.json",
            """{ "indices": [{ "names": ["orders-*"], "privileges": ["read"] }] }""",
            "/_security/role/auditor",
            "orders-*"),
        ("users.yml", "orders:\n  application: true\ngrace:\n  roles: [auditor]\n", "/_security/user/grace-a", "auditor"),
    ];

    public static void WriteFolder(string root)
    {
        foreach (var each in Files)
        {
            var file = new FileInfo(Path.Combine(root, "cluster", each.File));
            file.Directory!.Create();
            File.WriteAllText(file.FullName, each.Content);
        }
    }

    private static async Task<Sight> ApplyAsync(TestLab lab, CancellationToken cancellation)
    {
        WriteFolder(lab.Root);
        await RollTests.DeployedAsync(lab, cancellation);

        using var http = await lab.HttpAsync();
        foreach (var each in Files)
        {
            var answer = await http.GetStringAsync(each.Request, cancellation);
            Require(answer.Contains(each.Words, StringComparison.Ordinal), $"{each.File} was not applied: {answer}");
        }

        var again = await RollTests.DeployedAsync(lab, cancellation);
        var changed = again.Outcomes.Where(outcome => outcome.Result != StageResult.Unchanged).Select(outcome => outcome.Summary).ToList();
        Require(changed is [], $"the second Deploy changed something: {string.Join("; ", changed)}");
        return new($"{Files.Length} files were applied and read back; again: nothing changed");
    }
}
