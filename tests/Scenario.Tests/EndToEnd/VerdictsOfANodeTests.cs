using System.Globalization;
using System.Text;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Scenarios.EndToEnd.Verdicts;

namespace Quorum.Scenarios.EndToEnd;

/// <summary>
/// Runs the end-to-end test <c>verdicts</c> against an existing node, which needs a snapshot repository named <c>verdicts</c>.
/// Set <c>QUORUM_NODE</c> to the node's URL with superuser credentials, such as <c>http://elastic:password@127.0.0.1:9200</c>.
/// <c>QUORUM_NODE_SEED</c> and <c>QUORUM_NODE_ROUNDS</c> are optional.
/// </summary>
public sealed class VerdictsOfANodeTests(ITestOutputHelper output)
{
    [Fact(Explicit = true)]
    public async Task Definitions_Generated_GetTheNodesVerdictFromPlan()
    {
        var node = new Uri(Environment.GetEnvironmentVariable("QUORUM_NODE") ?? "");
        using var http = new HttpClient();
        var login = Encoding.UTF8.GetBytes(Uri.UnescapeDataString(node.UserInfo));
        http.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String(login));

        var client = new ElasticsearchClient(http, [new($"{node.Scheme}://{node.Authority}")]);
        var run = new VerdictRun(client, DefinitionValidators.Name, IntFromEnvironment("QUORUM_NODE_SEED", 1));
        await run.RunAsync(IntFromEnvironment("QUORUM_NODE_ROUNDS", 200), TestContext.Current.CancellationToken);

        foreach (var line in run.Differences.Concat(run.RefusedOnlyByDeploy).Prepend(run.Summary)) output.WriteLine(line);
        Assert.Empty(run.Differences);
    }

    private static int IntFromEnvironment(string variable, int defaultValue) =>
        int.TryParse(Environment.GetEnvironmentVariable(variable), CultureInfo.InvariantCulture, out var number)
            ? number
            : defaultValue;
}
