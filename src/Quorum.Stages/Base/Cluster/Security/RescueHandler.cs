using System.Net;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Base.Cluster.Security;

/// <summary>
/// Retries a request as the file realm superuser (<see cref="RescueLogin"/>) if a node rejected the request while the security index is
/// unavailable. Other rejections are not retried, so that a wrong password is noticed.
/// </summary>
/// <param name="createRescueHandler">Returns a handler that uses the rescue login, or null if the cluster has none.</param>
internal sealed class RescueHandler(Func<Task<HttpMessageHandler?>> createRescueHandler) : DelegatingHandler
{
    private const string SecurityIndexStatePath = "/_cluster/state/master_node,routing_table/.security-7*"
        + "?local=true&filter_path=master_node,routing_table.indices.*.shards.*.state";

    private readonly Lazy<Task<HttpMessageInvoker?>> _rescueClient = new(async () =>
    {
        var handler = await createRescueHandler();
        return handler is null ? null : new(handler);
    });

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var response = await base.SendAsync(request, cancellationToken);
        if (!await IsLockedOutAsync(request, response, cancellationToken)) return response;

        var http = await RescueClientAsync(request.RequestUri!, cancellationToken);
        if (http is null) return response;

        response.Dispose();
        return await http.SendAsync(request, cancellationToken);
    }

    /// <summary>
    /// Returns whether a request may have failed because the security index is unavailable. The usual sign is status 401. However, a node
    /// that has cached the login may forward the request to a restarted node, which cannot look up the user's role. The response is then a
    /// 403, or a 200 from <c>/_nodes</c> that lists failed nodes.
    /// </summary>
    private static async Task<bool> IsLockedOutAsync(
        HttpRequestMessage request, HttpResponseMessage response, CancellationToken cancellation)
    {
        var queriesAllNodes = request.Method == HttpMethod.Get
            && request.RequestUri!.Segments is [_, "_nodes" or "_nodes/", ..];
        return response.StatusCode switch
        {
            HttpStatusCode.Unauthorized => true,
            // While the security index is unavailable, newer Elasticsearch versions reject the elastic user with 503 instead of 401.
            HttpStatusCode.ServiceUnavailable => await BodyContainsAsync("retrieve password hash"),
            HttpStatusCode.Forbidden => await BodyContainsAsync("were not found"),
            HttpStatusCode.OK when queriesAllNodes => await BodyContainsAsync("security_exception"),
            _ => false,
        };

        async Task<bool> BodyContainsAsync(string phrase) =>
            (await response.Content.ReadAsStringAsync(cancellation)).Contains(phrase, StringComparison.Ordinal);
    }

    /// <returns>A client that logs in as the file realm superuser, or null if that login is not needed or fails on this node.</returns>
    private async Task<HttpMessageInvoker?> RescueClientAsync(Uri node, CancellationToken cancellation)
    {
        try
        {
            var http = await _rescueClient.Value.WaitAsync(cancellation);
            if (http is null) return null;

            using var probe = new HttpRequestMessage(HttpMethod.Get, new Uri(node, SecurityIndexStatePath));
            probe.Headers.Accept.ParseAdd(AcceptHeader.For(SecurityIndexStatePath));
            using var response = await http.SendAsync(probe, cancellation);
            if (!response.IsSuccessStatusCode) return null;

            var clusterState = JsonNode.Parse(await response.Content.ReadAsStringAsync(cancellation))!;
            return IsSecurityIndexUnavailable(clusterState) ? http : null;
        }
        catch (Exception e) when (e is StageException or HttpRequestException)
        {
            // Some IAM roles may not read the emergency superuser's password, so an error is expected here. This applies to the nightly CI
            // job, and to a slot that acts as the bastion.
            return null;
        }
    }

    private static bool IsSecurityIndexUnavailable(JsonNode clusterState)
    {
        var indices = clusterState["routing_table"]?["indices"] as JsonObject ?? [];

        // Without a master, treat the security index as unavailable, because the node's routing table may list copies that are gone.
        return indices.Any(index => clusterState["master_node"] is null || !HasActiveCopy(index.Value!));
    }

    private static bool HasActiveCopy(JsonNode index) =>
        index["shards"]!["0"]!.AsArray().Any(copy => $"{copy!["state"]}" is "STARTED" or "RELOCATING");
}
