using System.Net;
using System.Text;
using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Foundation;

namespace Quorum.Features.Inspection;

/// <summary>Sends a user's request to the cluster. It works with every access method, and keeps passwords out of the shell.</summary>
internal sealed class CurlClient(ProvisionedCluster cluster)
{
    /// <returns>The response body.</returns>
    /// <exception cref="StageException">The cluster rejected the request, or no node responds.</exception>
    public async Task<string> ReadAsync(CurlRequest request, ClusterLogin? login, CancellationToken cancellation)
    {
        var reply = await SendAsync(request, login, cancellation);
        if ((int)reply.Status < 300) return Encoding.UTF8.GetString(reply.Bytes);

        var refusal = reply.Error();
        throw new StageException(refusal.Message, RemedyFor(refusal, request, login), refusal);
    }

    /// <param name="user"><c>elastic</c>, or the name of an application or a reader. Null selects Quorum's read-only user.</param>
    /// <returns>Null when the cluster has no security.</returns>
    public Task<ClusterLogin?> LoginAsync(string? user, CancellationToken cancellation) => user switch
    {
        null => cluster.LoginAsync(ClusterUse.Smoke, cancellation),
        LoginReader.Superuser => cluster.LoginAsync(ClusterUse.Admin, cancellation),
        _ => cluster.Secrets.Logins.OfAccountAsync(user, cancellation),
    };

    /// <summary>
    /// Sends the request, trying each node in turn. A write is retried on the next node only if it was certainly not executed.
    /// </summary>
    public async Task<ElasticsearchAnswer> SendAsync(
        CurlRequest request, ClusterLogin? login, CancellationToken cancellation)
    {
        if (await cluster.NodesAsync(cancellation) is []) throw NoResponse("no slot has an instance yet");

        using var http = new HttpClient(cluster.Connections.CreateHandlerWithRescue(login));
        Exception? failure = null;
        var client = await cluster.ClientAsync(ClusterUse.Smoke, cancellation);
        await foreach (var node in client.InTurnAsync($"{request}", cancellation))
        {
            try
            {
                using var message = request.ToHttpRequest(node);
                using var response = await http.SendAsync(message, cancellation);
                var body = await response.Content.ReadAsByteArrayAsync(cancellation);
                var reply = new ElasticsearchAnswer($"{request}", node, response.StatusCode, body);
                if (reply.Status != HttpStatusCode.Unauthorized) return reply;

                // A node that has no cluster state yet can return 401 even for a correct password, so try the next node. If all nodes fail,
                // a connection error is reported in preference to the 401.
                failure ??= login is { IsOurs: false } ? PasswordRejectedError(login, reply) : reply.Error();
            }
            catch (HttpRequestException error) when (!request.Writes || NodeFailover.WasNotSent(error))
            {
                failure = NoResponse($"{node.Host}: {error.Message}");
            }
            catch (Exception noResponse) when (request.Writes && noResponse is HttpRequestException or OperationCanceledException)
            {
                throw new StageException(
                    $"{request} got no response from {node.Host}, and may have been carried out: {noResponse.Message}",
                    $"before you send the request again, check with a GET request whether it took effect; "
                        + $"to see the cluster's health, run {Advice.Status}");
            }
        }

        throw failure ?? new StageException("The request was not sent: Quorum found no node that is in the cluster.", Advice.Status);
    }

    private static Remedy RemedyFor(ElasticsearchException refusal, CurlRequest request, ClusterLogin? login)
    {
        if (request.HasAddress) return $"leave out the address, and give only the path, as in {Advice.ListNodes}";

        if (refusal.Status == HttpStatusCode.Forbidden && login is { User: not LoginReader.Superuser })
        {
            var cause = login.IsOurs ? "the default user cannot read documents" : "this login may not send the request";
            return $"{cause}, so use --curl-as {LoginReader.Superuser}, or another login that has the privilege; "
                + $"to list the logins, run {Advice.To("Application")}";
        }

        if (refusal.Reason.Contains("not modelled by the embedded Elasticsearch", StringComparison.Ordinal))
        {
            var alternative = request.IsSearch ? ", but they answer a match query in --curl-body" : "";
            return $"simulated nodes do not support this request{alternative}; to run real nodes, read {Advice.Docs("containers")}";
        }

        return $"check the request's path and body against the error above; for an example of a valid request, run {Advice.ListNodes}";
    }

    /// <summary>
    /// Returns the error to show when Elasticsearch rejects the password of an application or a person. The usual advice for a 401, to
    /// rotate the passwords of Quorum's own users, would not help here.
    /// </summary>
    private static StageException PasswordRejectedError(ClusterLogin login, ElasticsearchAnswer reply) => new(
        $"Elasticsearch refuses the user {login.User}: it is disabled, or its password is not the one in SSM",
        $"if the user was removed from cluster/users.yml, put it back and deploy to enable it again; "
            + $"to preview that deployment, run {Advice.Plan}\n"
            + $"to give the user a new password: {Advice.Docs("access")}",
        reply.Error());

    private static StageException NoResponse(string why) => new($"No node responds: {why}", Advice.Status);
}
