using Quorum.Access;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Infra.Components;
using Quorum.Secrets;

namespace Quorum.Pipeline;

/// <summary>How requests reach the cluster, and as whom. Only this class knows the two ways, direct and through SSM.</summary>
internal sealed class ClusterConnections(StageContext context, ClusterSecrets secrets)
{
    /// <summary>The bastion's agent must take the command, run it, and be asked for the answer.</summary>
    private static readonly TimeSpan SsmAttempt = TimeSpan.FromSeconds(90);

    private readonly Dictionary<ClusterUse, ClusterLogin?> _logins = [];
    private readonly List<(ClusterLogin? Login, HttpMessageInvoker Http)> _shared = [];

    public enum Route
    {
        /// <summary>The clients of one login share their connections.</summary>
        Shared,

        /// <summary>It has a queue of its own for the bastion, so that it keeps nobody else waiting.</summary>
        Own,

        /// <summary>It connects anew for each request, as a new client of the load balancer would.</summary>
        Balancer,
    }

    public bool ThroughSsm => context.Settings.Access == "ssm";

    public BastionLookup Bastion { get; } = new(context.Aws.Ec2, context.Aws.Ssm, context.Settings.ClusterName, context.Clock);

    /// <returns>Null when the cluster has no security. It is read once, until <see cref="Forget"/>.</returns>
    public async Task<ClusterLogin?> LoginAsync(ClusterUse use, CancellationToken cancellation) =>
        _logins.TryGetValue(use, out var known) ? known : _logins[use] = await secrets.Logins.ReadAsync(use, cancellation);

    /// <summary>Every client of the cluster is made here.</summary>
    public ElasticsearchClient Client(ClusterLogin? login, IReadOnlyList<Uri> nodes, Route route = Route.Shared) => new(
        route == Route.Shared ? Shared(login) : new HttpMessageInvoker(Reach(login, toBalancer: route == Route.Balancer)),
        nodes,
        ThroughSsm ? new ElasticsearchClientOptions { AttemptTimeout = SsmAttempt } : new(),
        context.Clock);

    /// <summary>The next client reads CA, user and password anew. Clients in use go on, and idle connections end by themselves.</summary>
    public void Forget()
    {
        _logins.Clear();
        _shared.Clear();
    }

    /// <summary>The direct way carries the CA and the password itself; the bastion reads the parameters of these names.</summary>
    public HttpMessageHandler Reach(ClusterLogin? login, bool toBalancer = false)
    {
        if (!ThroughSsm)
            return DirectAccess.Create(
                EmbeddedNetwork.Of(context.Settings), login?.CaPem, login?.Credentials, Redaction.Shared, toBalancer);
        var looksOnly = login is not null && SmokeDocument.Users.Contains(login.User);
        var options = new SsmAccessOptions(login?.User, login?.PasswordParameter, login?.CaParameter)
        {
            // Whoever only looks has no right to run a script of its own on the bastion.
            Document = looksOnly ? SmokeDocument.Name(context.Settings.ClusterName) : null,
        };
        return new SsmAccess(
            context.Aws.Ssm, toBalancer ? Bastion.FindBastionAsync : Bastion.FindAsync, options, context.Clock, Bastion.IsSilent);
    }

    private HttpMessageInvoker Shared(ClusterLogin? login)
    {
        var http = _shared.Find(each => each.Login == login).Http;
        if (http is null) _shared.Add((login, http = new HttpMessageInvoker(Reach(login))));
        return http;
    }
}
