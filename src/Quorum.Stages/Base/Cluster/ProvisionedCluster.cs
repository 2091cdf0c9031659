using System.Collections.Concurrent;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Clients.Sharing;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running;
using Quorum.Base.Stack.Graph;
using Quorum.Rollout;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Planning;

namespace Quorum.Base.Cluster;

/// <summary>A cluster whose infrastructure exists. It provides the cluster's connections, secrets, slots and logs.</summary>
internal sealed class ProvisionedCluster(StageContext context, InfraOutputs infra)
{
    private readonly ConcurrentDictionary<(ClusterLogin?, string), ElasticsearchClient> _clients = [];

    public InfraOutputs Infra { get; } = infra;

    public bool ThroughSsm => Connections.ThroughSsm;

    /// <summary>A desired state in which every slot stays as it is. Use it to read the cluster's state without planning a change.</summary>
    public Goal PresentGoal => Site.PresentGoal;

    internal StageContext Context => context;

    internal RollSite Site => LazyInitializer.EnsureInitialized(
        ref field,
        () => new(context.Aws, context.Settings, Infra, context.Clock, context.Deployed.ReadAsync, Connections.SlotsWithDnsAsync));

    internal SpotSlots Spot => new(context.Aws, Site.PresentGoal);

    internal InterruptedReplacement InterruptedReplacement => new(Site, Spot, RollPolicies.For(context.Settings), context.Clock);

    internal ClusterSecrets Secrets { get; } = new(context, infra);

    internal ClusterConnections Connections => LazyInitializer.EnsureInitialized(ref field, () => new(context, Infra, Secrets));

    /// <summary>Returns the base addresses of the slots that have an instance.</summary>
    public ValueTask<IReadOnlyList<Uri>> NodesAsync(CancellationToken cancellation) => Site.NodesAsync(cancellation);

    /// <summary>True once the cluster has elected its first master.</summary>
    public async Task<bool> HasFormedAsync(CancellationToken cancellation) =>
        await Site.Store.ReadBootstrappedAsync(cancellation) is not null;

    /// <summary>Returns Quorum's login for a purpose, such as deploying. Returns null if the cluster has security disabled.</summary>
    public Task<ClusterLogin?> LoginAsync(ClusterUse use, CancellationToken cancellation) =>
        Connections.LoginAsync(use, cancellation);

    /// <summary>Makes the next client read the CA, user and password again.</summary>
    public void ForgetLogins()
    {
        Connections.ForgetLogins();
        context.Facts.Discard(key => key.Category == FactCategory.Conclusion);
    }

    public ElasticsearchClient Connect(ClusterLogin? login, IReadOnlyList<Uri> nodes)
    {
        // Clients that connect through SSM Run Command are reused, because a new client needs a second or two to find a node.
        var key = (login, string.Join(' ', nodes));
        if (_clients.GetValueOrDefault(key) is { UsesRunCommand: true } known) return known;

        var client = Connections.Client(login, nodes);
        _clients[key] = client;
        return client;
    }

    /// <summary>Callers share a client until the run waits or changes something in AWS, because a new one must first find a node.</summary>
    public Task<ElasticsearchClient> ClientAsync(ClusterUse use, CancellationToken cancellation) => context.Facts.ReadAsync(
        new(FactCategory.Conclusion, (Connections, use)),
        async () => Connect(await LoginAsync(use, cancellation), await NodesAsync(cancellation)),
        cancellation);

    /// <summary>Returns a client factory, for code that learns the nodes' addresses only later.</summary>
    public async Task<Func<IReadOnlyList<Uri>, ElasticsearchClient>> ConnectorAsync(
        ClusterUse use, CancellationToken cancellation)
    {
        var login = await LoginAsync(use, cancellation);
        return nodes => Connect(login, nodes);
    }

    /// <summary>
    /// Returns a client that opens a new connection to the load balancer for each request, or null if there is no load balancer.
    /// </summary>
    public async Task<ElasticsearchClient?> EndpointClientAsync(CancellationToken cancellation)
    {
        var endpoint = await Site.EndpointAsync(cancellation);
        if (endpoint is null) return null;

        var login = await LoginAsync(ClusterUse.Deploy, cancellation);
        return Connections.Client(login, [endpoint], ClusterConnections.Route.Balancer);
    }

    /// <summary>Reads the state of ECS and Elasticsearch that a roll needs to choose its next step. It changes nothing.</summary>
    public Task<Observation> ObserveAsync(CancellationToken cancellation) =>
        ObserveAsync(PresentGoal, ClusterUse.Deploy, cancellation);

    internal async Task<Observation> ObserveAsync(Goal goal, ClusterUse use, CancellationToken cancellation) =>
        await Site.ObserveAsync(goal, await ConnectorAsync(use, cancellation), cancellation);

    /// <summary>Plans a roll to the given target state. It changes nothing.</summary>
    internal async Task<RollPlan> PlanAsync(Goal goal, ClusterUse use, CancellationToken cancellation) =>
        Planner.PlanRoll(await ObserveAsync(goal, use, cancellation), goal, RollPolicies.For(context.Settings));

    /// <summary>Returns the reason why the cluster is unreachable, within a few seconds.</summary>
    /// <returns>Null if the cluster responds or has not formed yet.</returns>
    public Task<string?> WhyAwayAsync(CancellationToken cancellation) => WhyUnreachableAsync(ClusterUse.Deploy, cancellation);

    internal async Task<string?> WhyUnreachableAsync(ClusterUse use, CancellationToken cancellation) =>
        (await SurveyAsync(use, cancellation)).WhyUnreachable;

    /// <summary>Checks whether the nodes have an elected master, and how many nodes have joined the cluster.</summary>
    internal Task<(string? WhyUnreachable, int Members)> SurveyAsync(ClusterUse use, CancellationToken cancellation) =>
        context.Facts.ReadAsync<(string?, int)>(new(FactCategory.Conclusion, (this, use)), async () =>
        {
            if (!await HasFormedAsync(cancellation)) return (null, 0);
            if (await NodesAsync(cancellation) is []) return ("no slot has an instance", 0);

            var client = await ClientAsync(use, cancellation);
            var survey = await client.SurveyAsync(cancellation);
            return (survey.WhyUnreachable, survey.Member?.KnownNodeCount ?? 0);
        }, cancellation);
}
