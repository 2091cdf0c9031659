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

    /// <summary>Is awaited before each write is sent.</summary>
    public Func<CancellationToken, Task>? BeforeWrite { get; init; }

    /// <summary>
    /// The requests other than GET and HEAD that only read. Other APIs take a name in an index's place, as in <c>/_scripts/_search</c>.
    /// </summary>
    [GeneratedRegex(
        @"\A(POST (/_all|/[^/_][^/]*)?/_(m?search(/template)?|count|mget|analyze|field_caps|pit|validate/query)"
        + @"|(POST|DELETE) /_search/scroll(/[^/]+)?|DELETE /_pit)\z")]
    private static partial Regex Read { get; }

    /// <param name="user"><c>elastic</c>, or the name of an application or a person.</param>
    public static async Task<HttpClient> OpenAsync(CommandRun run, string user, bool isDryRun, Func<CancellationToken, Task> beforeWrite)
    {
        if (Account.NameProblem(user) is { } expected) throw new InputException([new("login", user, $"expected {expected}")]);

        var cluster = await run.ClusterAsync();
        var login = await new CurlClient(cluster).LoginAsync(user, run.Cancellation);
        var nodes = await cluster.NodesAsync(run.Cancellation);
        if (nodes.Count == 0) throw new StageException("No slot has an instance yet.", Advice.Deploy);

        await PrivateRoute.RequireAsync(run, cluster, user, login);
        var handler = new TeamClient(new(cluster.Connections.CreateHandler(login)), nodes, isDryRun) { BeforeWrite = beforeWrite };
        return new(handler) { BaseAddress = Address };
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var (method, address) = (request.Method, request.RequestUri!);
        if (address.Host != Address.Host)
            throw new StageException(
                $"Nothing was sent to {address.Host}, because this HttpClient reaches only the cluster.",
                "give a path such as _cat/indices; for another server, create an HttpClient of your own");

        var isWrite = CurlRequest.IsWrite(method.Method) && !Read.IsMatch($"{method} {address.AbsolutePath}");
        if (isDryRun && isWrite)
            throw new StageException(
                $"Nothing was sent: {method} {address.AbsolutePath} is a write, and this is a dry run.",
                "omit --dry-run, or let your target skip its writes if CurrentRun.IsDryRun is true");

        if (isWrite && BeforeWrite is not null) await BeforeWrite(cancellationToken);
        return await _nodes.SendAsync(request, cancellationToken);
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing) http.Dispose();
        base.Dispose(disposing);
    }
}
