using System.Net;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Secrets;

namespace Quorum.Pipeline;

/// <summary>Prints what the cluster answers to a GET.</summary>
internal sealed record CurlCommand(string? CurlPath) : View
{
    public override string Example => "/_cat/nodes";

    public override bool PrintsData => true;

    protected override async Task ShowAsync(CommandRun run) =>
        run.Print((await new Curl(await run.ClusterAsync()).RunAsync(CurlPath ?? "/", run.Cancellation)).TrimEnd());
}

/// <summary>Asks the cluster by hand: the same on every way of access, and without a password in the shell.</summary>
public sealed class Curl(ProvisionedCluster cluster)
{
    public const string Example = "./build.sh Curl /_cat/nodes";

    /// <param name="path">With or without the first slash, e.g. <c>/_cat/nodes?v</c>.</param>
    /// <returns>The answer's body.</returns>
    /// <exception cref="StageException">The cluster refused, or no node answers.</exception>
    public async Task<string> RunAsync(string path, CancellationToken cancellation)
    {
        using var http = new HttpClient(cluster.Connections.Reach(await cluster.LoginAsync(ClusterUse.Smoke, cancellation)));
        if (await cluster.NodesAsync(cancellation) is []) throw NoAnswer("no slot has an instance yet");
        Exception? failure = null;
        var client = await cluster.ClientAsync(ClusterUse.Smoke, cancellation);
        await foreach (var node in client.InTurnAsync($"GET {path}", cancellation))
        {
            try
            {
                using var answer = await http.GetAsync(new Uri(node, "/" + path.TrimStart('/')), cancellation);
                if (answer.IsSuccessStatusCode) return await answer.Content.ReadAsStringAsync(cancellation);
                var body = await answer.Content.ReadAsByteArrayAsync(cancellation);
                var refusal = new ElasticsearchAnswer($"GET {path}", node, answer.StatusCode, body).Error();
                // A node without the cluster's state refuses every password. What went wrong at another node says more.
                failure ??= refusal;
                if (answer.StatusCode != HttpStatusCode.Unauthorized)
                    throw new StageException(refusal.Message, $"{Advice.ListNodes} is one that works; this user may only read", refusal);
            }
            catch (HttpRequestException error)
            {
                failure = NoAnswer($"{node.Host}: {error.Message}");
            }
        }
        throw failure ?? NoAnswer("none is a member of the cluster");
    }

    private static StageException NoAnswer(string why) => new($"No node answers: {why}", Advice.Status);
}
