using System.Net;
using System.Text;
using Quorum.Clients.Elasticsearch;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Secrets;

namespace Quorum.Inspection;

/// <summary>
/// Sends a person's own request: the same on every way of access, and without a password in the shell.
/// </summary>
internal sealed class CurlClient(ProvisionedCluster cluster)
{
    /// <returns>The answer's body.</returns>
    /// <exception cref="StageException">The cluster refused, or no node answers.</exception>
    public async Task<string> ReadAsync(CurlRequest request, ClusterLogin? login, CancellationToken cancellation)
    {
        var answer = await SendAsync(request, login, cancellation);
        if ((int)answer.Status < 300) return Encoding.UTF8.GetString(answer.Bytes);

        var refusal = answer.Error();
        throw new StageException(
            refusal.Message,
            $"{Advice.ListNodes} is one that works; without --curl-as, the user is read-only",
            refusal);
    }

    /// <param name="user"><c>elastic</c>, an application or a reader; null for the user who only looks.</param>
    /// <returns>Null when the cluster has no security.</returns>
    public Task<ClusterLogin?> LoginAsync(string? user, CancellationToken cancellation) => user switch
    {
        null => cluster.LoginAsync(ClusterUse.Smoke, cancellation),
        LoginReader.Superuser => cluster.LoginAsync(ClusterUse.Admin, cancellation),
        _ => cluster.Secrets.Logins.OfAccountAsync(user, cancellation),
    };

    /// <summary>
    /// Tries the nodes in turn. A write goes to the next node only if it cannot have been carried out.
    /// </summary>
    public async Task<ElasticsearchAnswer> SendAsync(
        CurlRequest request, ClusterLogin? login, CancellationToken cancellation)
    {
        if (await cluster.NodesAsync(cancellation) is []) throw NoAnswer("no slot has an instance yet");

        using var http = new HttpClient(cluster.Connections.ReachOrRescue(login));
        Exception? failure = null;
        var client = await cluster.ClientAsync(ClusterUse.Smoke, cancellation);
        await foreach (var node in client.InTurnAsync($"{request}", cancellation))
        {
            try
            {
                using var message = request.To(node);
                using var response = await http.SendAsync(message, cancellation);
                var body = await response.Content.ReadAsByteArrayAsync(cancellation);
                var answer = new ElasticsearchAnswer($"{request}", node, response.StatusCode, body);
                if (answer.Status != HttpStatusCode.Unauthorized) return answer;

                // A node without the cluster's state refuses every password. What went wrong at another node says more.
                failure ??= login is { IsOurs: false } ? Refused(login, answer) : answer.Error();
            }
            catch (HttpRequestException error) when (!request.Writes || WasNotSent(error))
            {
                failure = NoAnswer($"{node.Host}: {error.Message}");
            }
            catch (Exception lost) when (request.Writes && lost is HttpRequestException or OperationCanceledException)
            {
                throw new StageException(
                    $"{request} got no answer from {node.Host}, and may have been carried out: {lost.Message}",
                    $"look before you send it again: {Advice.Status}");
            }
        }

        throw failure ?? NoAnswer("none is a member of the cluster");
    }

    /// <summary>A rotation of Quorum's own passwords would not help an application or a person.</summary>
    private static StageException Refused(ClusterLogin login, ElasticsearchAnswer answer) => new(
        $"Elasticsearch refuses the user {login.User}: it is disabled, or its password is not the one in SSM",
        $"a user that has left cluster/users.yml is disabled until it is put back and deployed; {Advice.Plan} names other changes\n"
            + $"to give it a new password: {Advice.Docs("access")}",
        answer.Error());

    private static bool WasNotSent(HttpRequestException error) => error.HttpRequestError
        is HttpRequestError.ConnectionError
        or HttpRequestError.NameResolutionError
        or HttpRequestError.SecureConnectionError;

    private static StageException NoAnswer(string why) => new($"No node answers: {why}", Advice.Status);
}
