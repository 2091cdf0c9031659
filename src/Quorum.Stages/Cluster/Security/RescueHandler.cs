using System.Net;
using System.Text.Json.Nodes;
using Quorum.Clients.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Cluster.Security;

/// <summary>
/// Sends a request again with the <see cref="RescueLogin"/> when a node did not let it in, and the security index is
/// away. Any other refusal stands: a wrong password must be noticed.
/// </summary>
/// <param name="reach">Gives null when the cluster has no rescue login.</param>
internal sealed class RescueHandler(Func<Task<HttpMessageHandler?>> reach) : DelegatingHandler
{
    private const string SecurityIndex = "/_cluster/state/master_node,routing_table/.security-7*"
        + "?local=true&filter_path=master_node,routing_table.indices.*.shards.*.state";

    private readonly Lazy<Task<HttpMessageInvoker?>> _rescue = new(async () =>
    {
        var handler = await reach();
        return handler is null ? null : new(handler);
    });

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var answer = await base.SendAsync(request, cancellationToken);
        if (!await IsLockedOutAsync(request, answer, cancellationToken)) return answer;

        var http = await RescueAsync(request.RequestUri!, cancellationToken);
        if (http is null) return answer;

        answer.Dispose();
        return await http.SendAsync(request, cancellationToken);
    }

    /// <summary>
    /// A node that has run for a while still remembers the login. It lets the request in, and passes on the refusal of
    /// a node that has started since and cannot find the role: as 403 from the master, or inside a 200 when it has
    /// asked all nodes.
    /// </summary>
    private static async Task<bool> IsLockedOutAsync(
        HttpRequestMessage request, HttpResponseMessage answer, CancellationToken cancellation)
    {
        var asksAllNodes = request.Method == HttpMethod.Get
            && request.RequestUri!.Segments is [_, "_nodes" or "_nodes/", ..];
        return answer.StatusCode switch
        {
            HttpStatusCode.Unauthorized => true,
            // Newer versions answer elastic with 503.
            HttpStatusCode.ServiceUnavailable => await SaysAsync("retrieve password hash"),
            HttpStatusCode.Forbidden => await SaysAsync("were not found"),
            HttpStatusCode.OK when asksAllNodes => await SaysAsync("security_exception"),
            _ => false,
        };

        async Task<bool> SaysAsync(string words) =>
            (await answer.Content.ReadAsStringAsync(cancellation)).Contains(words, StringComparison.Ordinal);
    }

    /// <returns>Null unless the rescue login is needed at this node, and works there.</returns>
    private async Task<HttpMessageInvoker?> RescueAsync(Uri node, CancellationToken cancellation)
    {
        try
        {
            var http = await _rescue.Value.WaitAsync(cancellation);
            if (http is null) return null;

            using var question = new HttpRequestMessage(HttpMethod.Get, new Uri(node, SecurityIndex));
            question.Headers.Accept.ParseAdd(AcceptHeader.For(SecurityIndex));
            using var answer = await http.SendAsync(question, cancellation);
            if (!answer.IsSuccessStatusCode) return null;

            var view = JsonNode.Parse(await answer.Content.ReadAsStringAsync(cancellation))!;
            return IsAway(view) ? http : null;
        }
        catch (Exception e) when (e is StageException or HttpRequestException)
        {
            // Neither the nightly role nor a slot that stands in for the bastion may read the password.
            return null;
        }
    }

    private static bool IsAway(JsonNode view)
    {
        var indices = view["routing_table"]?["indices"] as JsonObject ?? [];

        // Without a master, a node goes on listing copies that are gone.
        return indices.Any(index => view["master_node"] is null || !HasActiveCopy(index.Value!));
    }

    private static bool HasActiveCopy(JsonNode index) =>
        index["shards"]!["0"]!.AsArray().Any(copy => $"{copy!["state"]}" is "STARTED" or "RELOCATING");
}
