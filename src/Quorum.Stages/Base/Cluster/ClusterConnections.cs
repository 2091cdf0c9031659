using System.Collections.Concurrent;
using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Changes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Infra.Components;

namespace Quorum.Base.Cluster;

/// <summary>
/// Decides how requests reach the cluster, and as which user. It hides the three access methods (direct, tunnel and RunCommand) from other
/// classes.
/// </summary>
internal sealed class ClusterConnections(StageContext context, InfraOutputs infra, ClusterSecrets secrets)
{
    /// <summary>The timeout of a RunCommand request. It covers delivery to the bastion, execution and polling for the result.</summary>
    private static readonly TimeSpan SsmAttemptTimeout = TimeSpan.FromSeconds(90);

    /// <summary>A tunnel gets twice the time of a direct request, because a session may have to start first.</summary>
    private static readonly TimeSpan TunnelAttemptTimeout = TimeSpan.FromSeconds(20);

    private readonly ConcurrentDictionary<ClusterUse, ClusterLogin?> _logins = [];
    private readonly List<(ClusterLogin? Login, HttpMessageInvoker Http)> _sharedInvokers = [];
    private readonly RegisteredSlots _registeredSlots = new(context.EcsCluster);

    public enum Route
    {
        /// <summary>The clients of one login share their connections.</summary>
        Shared,

        /// <summary>
        /// Gives an Elasticsearch client a separate connection, so that its requests do not delay those of other clients.
        /// </summary>
        Dedicated,

        /// <summary>The client connects again for each request, as a new client of the load balancer would.</summary>
        Balancer,
    }

    public bool ThroughSsm => context.Settings.Access == "ssm";

    /// <summary>
    /// True when there is no tunnel, so each request is a RunCommand. The value is known after
    /// <see cref="ChooseAccessMethodAsync"/>.
    /// </summary>
    public bool UsesRunCommand => ThroughSsm && !context.Tunnels.AreAvailable;

    /// <summary>The record of tunnel outages, or null if requests do not use tunnels.</summary>
    public TunnelOutages? Outages => ThroughSsm && context.Tunnels.AreAvailable ? context.Tunnels.Outages : null;

    public BastionLookup Bastion => context.Bastion;

    private bool MayTryTunnel => UsesRunCommand && context.Settings.SessionPlugin != SessionPlugin.None;

    /// <summary>
    /// Switches from SSM RunCommand, the initial way to reach the cluster, to an SSM tunnel if one can be opened. A tunnel needs a host
    /// name to connect to, so nothing happens until a slot has a DNS record.
    /// </summary>
    public async Task ChooseAccessMethodAsync(CancellationToken cancellation)
    {
        if (MayTryTunnel) await SlotsWithDnsAsync(cancellation);
    }

    /// <summary>
    /// Begins to open the tunnels to all nodes, for a command that will ask each of them. AWS starts only three sessions a second, so the
    /// command's other reads fit into that time. A tunnel that fails to open is reported by the request that needs it.
    /// </summary>
    public async Task BeginTunnelsAsync(CancellationToken cancellation)
    {
        var slots = ThroughSsm ? await SlotsWithDnsAsync(cancellation) : [];
        foreach (var slot in UsesRunCommand ? [] : slots) _ = context.Tunnels.EnsureOpenAsync(slot.HostName, cancellation);
    }

    /// <summary>
    /// Returns the slots that have a DNS record in the VPC. As a side effect, if requests still use SSM RunCommand, it tries to open a
    /// tunnel to the first of these slots.
    /// </summary>
    public async Task<IReadOnlyList<SlotOutputs>> SlotsWithDnsAsync(CancellationToken cancellation)
    {
        var registered = await _registeredSlots.FilterRegisteredAsync([.. infra.Slots.Select(slot => slot.Name)], cancellation);
        var slotsWithDns = infra.Slots.IntersectBy(registered, slot => slot.Name).ToList();
        if (slotsWithDns.Count == 0 || !MayTryTunnel) return slotsWithDns;

        await context.Tunnels.ProbeAvailabilityAsync(slotsWithDns[0].HostName, context.Say, cancellation);
        if (!UsesRunCommand) ClearSharedInvokers();
        return slotsWithDns;
    }

    /// <summary>Returns the Elasticsearch login for the given purpose. It is cached until <see cref="ForgetLogins"/> is called.</summary>
    /// <returns>Null when the cluster has no security.</returns>
    public async Task<ClusterLogin?> LoginAsync(ClusterUse purpose, CancellationToken cancellation)
    {
        await ChooseAccessMethodAsync(cancellation);
        if (_logins.TryGetValue(purpose, out var known)) return known;

        var login = await secrets.Logins.ReadAsync(purpose, cancellation);
        return _logins.GetOrAdd(purpose, login);
    }

    /// <summary>Creates an Elasticsearch client. All clients for the cluster come from this method.</summary>
    public ElasticsearchClient Client(ClusterLogin? login, IReadOnlyList<Uri> nodes, Route route = Route.Shared)
    {
        if (nodes.Count == 0) throw new NoInstanceException(infra.ClusterName);

        var http = route == Route.Shared
            ? SharedInvoker(login)
            : WithWriteNotifications(CreateHandlerWithRescue(login, toBalancer: route == Route.Balancer));
        return new(http, nodes, ClientOptions(), context.Clock);
    }

    /// <summary>
    /// Makes the next client read the CA, user and password again. Clients in use keep working, and idle connections
    /// close by themselves.
    /// </summary>
    public void ForgetLogins()
    {
        _logins.Clear();
        ClearSharedInvokers();
    }

    /// <summary>
    /// Returns the handler for the chosen access method. Direct and tunnel connections use the CA and password locally. With RunCommand,
    /// the bastion reads them from SSM.
    /// </summary>
    public HttpMessageHandler CreateHandler(ClusterLogin? login, bool toBalancer = false)
    {
        if (!ThroughSsm) return CreateDirectHandler(login, toBalancer);

        return UsesRunCommand ? CreateRunCommandHandler(login, toBalancer) : CreateTunnelHandler(login, toBalancer);
    }

    /// <summary>
    /// Returns a handler for Quorum's own requests. While the security index is unavailable, it falls back to the rescue login, a superuser
    /// in the file realm. Do not use it for a connection that other programs or people will use.
    /// </summary>
    public HttpMessageHandler CreateHandlerWithRescue(ClusterLogin? login, bool toBalancer = false)
    {
        var primaryHandler = CreateHandler(login, toBalancer);
        return login is { IsOurs: true } ? new RescueHandler(CreateRescueHandlerAsync) { InnerHandler = primaryHandler } : primaryHandler;

        async Task<HttpMessageHandler?> CreateRescueHandlerAsync()
        {
            var rescue = await secrets.Rescue.ReadAsync(login, CancellationToken.None);
            return rescue is null ? null : CreateHandler(rescue, toBalancer);
        }
    }

    private HttpMessageHandler CreateDirectHandler(ClusterLogin? login, bool toBalancer)
    {
        var network = EmbeddedNetwork.Of(context.Settings);
        return DirectAccess.Create(
            network is null ? null : network.ConnectAsync,
            login?.CaPem, login?.CredentialsUnlessAnonymous, Redaction.Shared, toBalancer);
    }

    private HttpMessageHandler CreateTunnelHandler(ClusterLogin? login, bool toBalancer) => DirectAccess.Create(
        (connection, cancellation) =>
        {
            // The tunnel can reach the load balancer only by its private name. TLS still verifies the host name in the request.
            var host = toBalancer ? infra.EndpointName! : connection.DnsEndPoint.Host;
            return context.Tunnels.ConnectAsync(host, cancellation);
        },
        login?.CaPem, login?.CredentialsUnlessAnonymous, Redaction.Shared, toBalancer, TunnelAttemptTimeout / 2);

    private SsmAccess CreateRunCommandHandler(ClusterLogin? login, bool toBalancer)
    {
        var isReadOnly = login is not null && SmokeDocument.Users.Contains(login.User);
        var options = new SsmAccessOptions(login?.User, login?.PasswordParameter, login?.CaParameter)
        {
            // A read-only user is not permitted to run arbitrary scripts on the bastion, so it uses a fixed SSM document.
            Document = isReadOnly ? SmokeDocument.Name(context.Settings.ClusterName) : null,
        };
        return new SsmAccess(
            context.Aws.Ssm,
            toBalancer ? Bastion.FindBastionAsync : Bastion.FindAsync,
            options,
            context.PlainClock,
            Bastion.IsSilent);
    }

    private ElasticsearchClientOptions ClientOptions()
    {
        if (!ThroughSsm) return new();

        return new() { AttemptTimeout = UsesRunCommand ? SsmAttemptTimeout : TunnelAttemptTimeout };
    }

    private HttpMessageInvoker WithWriteNotifications(HttpMessageHandler handler) =>
        new(new ElasticsearchChanges(context.Aws.Changes) { InnerHandler = handler });

    private HttpMessageInvoker SharedInvoker(ClusterLogin? login)
    {
        lock (_sharedInvokers)
        {
            var known = _sharedInvokers.Find(each => each.Login == login).Http;
            if (known is not null) return known;

            var http = WithWriteNotifications(CreateHandlerWithRescue(login));
            _sharedInvokers.Add((login, http));
            return http;
        }
    }

    private void ClearSharedInvokers()
    {
        lock (_sharedInvokers) _sharedInvokers.Clear();
    }
}
