using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Declarations;
using Quorum.Features.Declarations.Indices;
using Quorum.Foundation;
using Quorum.Scenarios.EndToEnd.Seeds;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.EndToEnd.Reindex;

/// <summary>
/// A declared index on OpenSearch, which Quorum cannot deploy. Quorum's own code for <c>cluster/indices</c> sends its requests there, and
/// uses the lab's simulated cluster only for its records and snapshots.
/// </summary>
internal sealed class OpenSearchIndex : DelegatingHandler
{
    private readonly Lab _lab;
    private readonly Uri _address;
    private readonly string _alias;

    public OpenSearchIndex(Lab lab, Uri address, string alias) : base(new SocketsHttpHandler { UseProxy = false })
    {
        (_lab, _address, _alias) = (lab, address, alias);
        var direct = new SocketsHttpHandler { UseProxy = false };
        Plain = new(new HttpClient(direct) { BaseAddress = address, Timeout = Timeout.InfiniteTimeSpan }, lab);
    }

    public PlainClient Plain { get; }

    /// <summary>Runs before each of Quorum's requests.</summary>
    public Func<HttpRequestMessage, Task> BeforeRequest { get; set; } = _ => Task.CompletedTask;

    public Action<HttpRequestMessage> AfterResponse { get; set; } = _ => { };

    /// <returns>The problems for which Deploy would fail or warn.</returns>
    public Task<List<Problem>> DeployAsync(string file, string[]? allow = null, CancellationToken? ctrlC = null) => _lab.OnClusterAsync(
        async (context, cluster) =>
        {
            using var http = new HttpMessageInvoker(this, disposeHandler: false);
            var client = new ElasticsearchClient(http, [_address], new() { AttemptTimeout = TimeSpan.FromMinutes(10) });
            var store = await IndexStore.OpenAsync(context, _lab.Cancellation);
            var deployer = new IndexDeployer(cluster, client, store, Lab.SilentProgress, ctrlC ?? _lab.Cancellation);
            await deployer.ApplyAsync([new Definition(new(Kind.Index, _alias), JsonNode.Parse(file)!, $"cluster/indices/{_alias}.json")]);
            return deployer.Problems;
        },
        _lab.Settings with { Provision = _lab.Settings.Provision with { Allow = allow ?? [] } });

    /// <summary>Deploys the file, and then again with the consent for which the first attempt has asked.</summary>
    public async Task<List<Problem>> RebuildAsync(string file, CancellationToken? ctrlC = null)
    {
        var refusal = string.Join('\n', await DeployAsync(file));
        var consent = Regex.Match(refusal, @"--allow (reindex-\S+)");
        Require(consent.Success, $"no consent to a rebuild was asked for: {refusal}");
        return await DeployAsync(file, [consent.Groups[1].Value], ctrlC);
    }

    /// <summary>Writes documents with the ids 1 to <paramref name="count"/>, and does not refresh.</summary>
    public async Task FillAsync(int count, Func<int, string> sourceOf)
    {
        foreach (var ids in Enumerable.Range(1, count).Chunk(5000))
        {
            var lines = string.Concat(ids.Select(id => $$"""{ "index": { "_id": "{{id}}" } }""" + $"\n{sourceOf(id)}\n"));
            var response = await Plain.SendAsync("POST", $"/{_alias}/_bulk?filter_path=errors", lines);
            Require(!(bool)response["errors"]!, $"{_alias} has rejected a document");
        }
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellation)
    {
        await BeforeRequest(request);
        var response = await base.SendAsync(request, cancellation);
        AfterResponse(request);
        return response;
    }

    protected override void Dispose(bool disposing)
    {
        Plain.Dispose();
        base.Dispose(disposing);
    }
}
