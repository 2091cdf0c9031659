using Quorum.Access;
using Quorum.Aws;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Infra.Components;
using Quorum.Provisioning;
using Quorum.Secrets;

namespace Quorum.Pipeline;

/// <summary>How requests reach the cluster, and as whom. Only this class knows the ways: direct, by tunnel and by RunCommand.</summary>
internal sealed class ClusterConnections(StageContext context, InfraOutputs infra, ClusterSecrets secrets)
{
    /// <summary>The bastion's agent must take the command, run it, and be asked for the answer.</summary>
    private static readonly TimeSpan SsmAttempt = TimeSpan.FromSeconds(90);

    /// <summary>Twice that of a direct request, because a session may have to start first.</summary>
    private static readonly TimeSpan TunnelAttempt = TimeSpan.FromSeconds(20);

    private readonly Dictionary<ClusterUse, ClusterLogin?> _logins = [];
    private readonly List<(ClusterLogin? Login, HttpMessageInvoker Http)> _shared = [];
    private readonly RegisteredSlots _registered = new(context.EcsCluster);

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

    /// <summary>Each request is a RunCommand, because there is no tunnel. Known after <see cref="ChooseWayAsync"/>.</summary>
    public bool ByCommands => ThroughSsm && !context.Tunnels.Work;

    public BastionLookup Bastion => context.Bastion;

    private bool MayChoose => ByCommands && context.Settings.SessionPlugin != SessionPlugin.None;

    /// <summary>
    /// Chooses between tunnel and RunCommand. Asking for a login or for the nodes does it too. The question stays open until a slot has a
    /// name, because the bastion looks the host up as soon as a session starts.
    /// </summary>
    public async Task ChooseWayAsync(CancellationToken cancellation)
    {
        if (MayChoose) await ReachableByNameAsync(cancellation);
    }

    /// <summary>The slots that may be asked by their names. When there is one, the way to it is chosen.</summary>
    public async Task<IReadOnlyList<SlotOutputs>> ReachableByNameAsync(CancellationToken cancellation)
    {
        var registered = await _registered.AmongAsync([.. infra.Slots.Select(slot => slot.Name)], cancellation);
        var named = infra.Slots.IntersectBy(registered, slot => slot.Name).ToList();
        if (named.Count == 0 || !MayChoose) return named;

        await context.Tunnels.ChooseAsync(named[0].HostName, context.Tell, cancellation);
        if (!ByCommands) _shared.Clear();
        return named;
    }

    /// <returns>Null when the cluster has no security. It is read once, until <see cref="Forget"/>.</returns>
    public async Task<ClusterLogin?> LoginAsync(ClusterUse use, CancellationToken cancellation)
    {
        await ChooseWayAsync(cancellation);
        return _logins.TryGetValue(use, out var known) ? known : _logins[use] = await secrets.Logins.ReadAsync(use, cancellation);
    }

    /// <summary>Every client of the cluster is made here.</summary>
    public ElasticsearchClient Client(ClusterLogin? login, IReadOnlyList<Uri> nodes, Route route = Route.Shared) => new(
        route == Route.Shared ? Shared(login) : new HttpMessageInvoker(ReachOrRescue(login, toBalancer: route == Route.Balancer)),
        nodes,
        ThroughSsm ? new ElasticsearchClientOptions { AttemptTimeout = ByCommands ? SsmAttempt : TunnelAttempt } : new(),
        context.Clock);

    /// <summary>The next client reads CA, user and password anew. Clients in use go on, and idle connections end by themselves.</summary>
    public void Forget()
    {
        _logins.Clear();
        _shared.Clear();
    }

    /// <summary>A connection carries the CA and the password itself; for a command, the bastion reads their parameters.</summary>
    public HttpMessageHandler Reach(ClusterLogin? login, bool toBalancer = false)
    {
        if (!ThroughSsm)
            return DirectAccess.Create(
                EmbeddedNetwork.Of(context.Settings) is { } network ? network.ConnectAsync : null, login?.CaPem, login?.Credentials,
                Redaction.Shared, toBalancer);
        // The tunnel knows the load balancer by its private name only. TLS still checks the name that was asked for.
        if (!ByCommands)
            return DirectAccess.Create(
                (to, cancelled) => context.Tunnels.ConnectAsync(toBalancer ? infra.EndpointName! : to.DnsEndPoint.Host, cancelled),
                login?.CaPem, login?.Credentials, Redaction.Shared, toBalancer, TunnelAttempt / 2);
        var looksOnly = login is not null && SmokeDocument.Users.Contains(login.User);
        var options = new SsmAccessOptions(login?.User, login?.PasswordParameter, login?.CaParameter)
        {
            // Whoever only looks has no right to run a script of its own on the bastion.
            Document = looksOnly ? SmokeDocument.Name(context.Settings.ClusterName) : null,
            Tell = context.Tell,
        };
        return new SsmAccess(
            context.Aws.Ssm, toBalancer ? Bastion.FindBastionAsync : Bastion.FindAsync, options, context.Clock, Bastion.IsSilent);
    }

    private HttpMessageInvoker Shared(ClusterLogin? login)
    {
        var http = _shared.Find(each => each.Login == login).Http;
        if (http is null) _shared.Add((login, http = new HttpMessageInvoker(ReachOrRescue(login))));
        return http;
    }

    /// <summary>Quorum's own users get in also while the security index is away. Not for a way that is handed to others.</summary>
    public HttpMessageHandler ReachOrRescue(ClusterLogin? login, bool toBalancer = false)
    {
        var own = Reach(login, toBalancer);
        return login is { IsOurs: true } ? new RescueHandler(RescueAsync) { InnerHandler = own } : own;

        async Task<HttpMessageHandler?> RescueAsync() =>
            await secrets.Rescue.ReadAsync(login, CancellationToken.None) is { } rescue ? Reach(rescue, toBalancer) : null;
    }
}
