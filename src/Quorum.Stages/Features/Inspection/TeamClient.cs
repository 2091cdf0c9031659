using System.Text.RegularExpressions;
using Quorum.Base.Clients.Access;
using Quorum.Base.Cluster;
using Quorum.Base.Running;
using Quorum.Features.Logins;
using Quorum.Foundation;

namespace Quorum.Features.Inspection;

/// <summary>Carries the requests of a team's own target to the cluster, on the same route as Connect.</summary>
/// <remarks>This is no <see cref="DelegatingHandler"/>, because that class would let a synchronous request bypass the checks.</remarks>
internal sealed partial class TeamClient(HttpMessageInvoker http, IReadOnlyList<Uri> nodes, bool isDryRun) : HttpMessageHandler
{
    /// <summary>Stands for whichever node responds. No such host can exist.</summary>
    public static readonly Uri Address = new("https://cluster.invalid/");

    private readonly NodeFailover _nodes = new(http, nodes);

    /// <summary>A search of all indices or of some. Other APIs take a name in that place, as in <c>/_scripts/_search</c>.</summary>
    [GeneratedRegex(@"\A(/_all|/[^/_][^/]*)?/_(search|count|msearch|mget)\z")]
    private static partial Regex SearchPath { get; }

    /// <param name="user"><c>elastic</c>, or the name of an application or a person.</param>
    public static async Task<HttpClient> OpenAsync(CommandRun run, string user, bool isDryRun)
    {
        if (Account.NameProblem(user) is { } expected) throw new InputException([new("login", user, $"expected {expected}")]);

        var cluster = await run.ClusterAsync();
        var login = await new CurlClient(cluster).LoginAsync(user, run.Cancellation);
        var nodes = await cluster.NodesAsync(run.Cancellation);
        if (nodes.Count == 0) throw new StageException("No slot has an instance yet.", Advice.Deploy);

        await PrivateRoute.RequireAsync(run, cluster, user, login);
        return new(new TeamClient(new(cluster.Connections.CreateHandler(login)), nodes, isDryRun)) { BaseAddress = Address };
    }

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var (method, address) = (request.Method, request.RequestUri!);
        if (address.Host != Address.Host)
            throw new StageException(
                $"Nothing was sent to {address.Host}, because this HttpClient reaches only the cluster.",
                "give a path such as _cat/indices; for another server, create an HttpClient of your own");

        var isSearch = method == HttpMethod.Post && SearchPath.IsMatch(address.AbsolutePath);
        if (isDryRun && !isSearch && CurlRequest.IsWrite(method.Method))
            throw new StageException(
                $"Nothing was sent: {method} {address.AbsolutePath} is a write, and this is a dry run.",
                "omit --dry-run, or let your target skip its writes if CurrentRun.IsDryRun is true");

        return _nodes.SendAsync(request, cancellationToken);
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing) http.Dispose();
        base.Dispose(disposing);
    }
}
