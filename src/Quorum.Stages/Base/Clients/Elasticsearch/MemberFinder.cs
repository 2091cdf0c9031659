using System.Net;
using System.Text.Json;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Foundation;
using Quorum.Rollout.Observing;

namespace Quorum.Base.Clients.Elasticsearch;

/// <summary>
/// Finds a node that has joined the cluster. A node that has not joined gives misleading responses: it lists itself as the only node, or
/// returns 401.
/// </summary>
internal sealed class MemberFinder(ElasticsearchTransport transport, IClock clock)
{
    private const string LocalStatePath =
        "/_cluster/state/master_node,nodes?local=true&filter_path=cluster_uuid,master_node,nodes.*.name";

    private readonly Lock _lock = new();
    private Task<NodeSurvey>? _survey;
    private DateTimeOffset _surveyedAt;

    /// <summary>The most recently found cluster member, or null if none has been found yet.</summary>
    public NodeResponse? Last { get; private set; }

    private int NodeCount => transport.Nodes.Count;

    /// <summary>
    /// Queries the nodes to find one that has joined the cluster. Concurrent callers share the result. A successful result is cached for a
    /// short time, or until a request to that node fails.
    /// </summary>
    /// <param name="failedNode">A node that has just failed to give a usable response.</param>
    public Task<NodeSurvey> FindAsync(int? failedNode, CancellationToken cancellation)
    {
        lock (_lock)
        {
            var member = _survey is { IsCompletedSuccessfully: true } ? _survey.Result.Member : null;
            var isCacheValid = member is not null
                && member.Node != failedNode
                && clock.Now - _surveyedAt < transport.AttemptTimeout;
            if (isCacheValid || _survey is { IsCompleted: false }) return _survey!.WaitAsync(cancellation);

            _surveyedAt = clock.Now;

            // The first node is queried ahead of the others, because in a healthy cluster one response is enough.
            _survey = SurveyAsync(failedNode, transport.ShortTime / 4, CancellationToken.None);
            return _survey.WaitAsync(cancellation);
        }
    }

    /// <summary>Queries the nodes with a short timeout to find a cluster member, ignoring any cached result.</summary>
    /// <param name="failedNode">A node that has just failed to give a usable response. It is queried last.</param>
    /// <param name="headStart">How long to wait for the first node before querying the others.</param>
    public async Task<NodeSurvey> SurveyAsync(int? failedNode, TimeSpan headStart, CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(transport.ShortTime, clock.Timers());
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);

        var first = failedNode is null ? Last?.Node ?? 0 : failedNode.Value + 1;
        List<Task<NodeResponse>> queries = [QueryAsync(first % NodeCount, limit.Token)];
        await Task.WhenAny(queries[0], Task.Delay(headStart, clock.Timers(), limit.Token));

        if (!IsSettled())
        {
            var others = Enumerable.Range(first + 1, NodeCount - 1);
            queries.AddRange(others.Select(node => QueryAsync(node % NodeCount, limit.Token)));
        }

        try
        {
            await foreach (var response in Task.WhenEach(queries))
            {
                await response;
                if (IsSettled()) break;
            }
            cancellation.ThrowIfCancellationRequested();

            var survey = SurveySoFar();
            Last = survey.Member ?? Last;
            CacheIfUsingRunCommand(survey);
            return survey;
        }
        finally
        {
            await limit.CancelAsync();
        }

        bool IsSettled()
        {
            var survey = SurveySoFar();
            return survey.HasFoundMajority && survey.Member is not null && survey.Member.Node != failedNode;
        }

        NodeSurvey SurveySoFar()
        {
            var responses = queries.Where(each => each.IsCompletedSuccessfully).Select(each => each.Result);
            return new(NodeCount, [.. responses]);
        }
    }

    /// <summary>Creates the exception that reports how many nodes rejected the login.</summary>
    public ElasticsearchException LoginRefusedError(string call, NodeSurvey survey)
    {
        var refusing = survey.Responses.Where(response => response.RefusesLogin).ToList();
        return new(
            call, transport.Nodes[refusing[0].Node], HttpStatusCode.Unauthorized, "security_exception",
            $"unable to authenticate on {refusing.Count} of {NodeCount} nodes");
    }

    /// <summary>Caches the nodes' responses if requests use SSM RunCommand, where querying the nodes again takes a second or two.</summary>
    private void CacheIfUsingRunCommand(NodeSurvey survey)
    {
        lock (_lock)
        {
            if (!transport.Way.IsUsed || _survey is { IsCompleted: false }) return;

            _survey = Task.FromResult(survey);
            _surveyedAt = clock.Now;
        }
    }

    private async Task<NodeResponse> QueryAsync(int node, CancellationToken limit)
    {
        var address = transport.Nodes[node];
        try
        {
            var call = new ElasticsearchCall(HttpMethod.Get, LocalStatePath, MayRepeat: NodeCount == 1);
            var response = await transport.Only(address).SendAsync(call, limit);

            var view = JsonSerializer.Deserialize<WireView>(response.Bytes, ElasticsearchClient.Format);
            var hasMaster = !string.IsNullOrEmpty(view?.MasterNode);
            return new(node, view?.ClusterUuid, hasMaster, view?.Nodes?.Count ?? 0);
        }
        catch (ElasticsearchException e)
        {
            return new(node) { Error = e.Message, RefusesLogin = e.Status == HttpStatusCode.Unauthorized };
        }
        catch (JsonException)
        {
            return new(node) { Error = $"the server at {address.Authority} does not appear to be Elasticsearch" };
        }
        catch (OperationCanceledException)
        {
            return new(node) { Error = $"{address.Authority} did not respond in time" };
        }
    }

    private sealed record WireView(
        string? ClusterUuid = null, string? MasterNode = null, Dictionary<string, JsonElement>? Nodes = null);
}
