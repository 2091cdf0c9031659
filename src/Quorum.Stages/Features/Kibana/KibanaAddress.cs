using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Infra.Kibana;

namespace Quorum.Features.Kibana;

/// <summary>Checks that the load balancers can reach Kibana, and reports Kibana's address to the user.</summary>
internal sealed class KibanaAddress(AwsClients aws, InfraOutputs infra, KibanaService service, IClock clock)
{
    /// <summary>
    /// How long to wait for the load balancer to report Kibana as healthy. The wait is long, because a target that failed health checks
    /// during startup must then pass several in a row.
    /// </summary>
    private static readonly TimeSpan HealthTimeout = TimeSpan.FromMinutes(10);

    private static readonly Func<int, TimeSpan> Backoff = Wait.ExponentialBackoff(TimeSpan.FromMilliseconds(500), TimeSpan.FromSeconds(10));

    private KibanaOutputs Outputs => infra.Kibana!;

    public Remedy HealthRemedy
    {
        get
        {
            if (Outputs.TeamsTargetGroup is null) return $"to restore Kibana's load balancer and its rules, run {Advice.Deploy}";
            return $"give your load balancer the security group {infra.ClientSecurityGroupId}, enable the cluster's three zones on it, "
                + $"and set its health check path to {KibanaBalancer.HealthPath} with success codes {KibanaBalancer.HealthCodes}; "
                + $"then run {Advice.Deploy}";
        }
    }

    /// <summary>
    /// Validates the target group in the <c>kibanaTargetGroup</c> option before Kibana is first attached to it. Later deployments skip the
    /// check, so that a problem with the target group cannot block a roll of Elasticsearch.
    /// </summary>
    /// <exception cref="StageException">The target group is missing, or is configured incorrectly for Kibana.</exception>
    public async Task RequireValidTargetGroupAsync(CancellationToken cancellation)
    {
        if (Outputs.TeamsTargetGroup is not { } group) return;

        var state = await service.ReadAsync(cancellation);
        if (state.IsAttachedTo(group)) return;

        var problems = await new TargetGroupReader(aws, group).ProblemsAsync(infra.VpcId, cancellation);
        if (problems is []) return;

        throw new StageException(
            $"No slot was touched, because Kibana cannot join the target group {TargetGroupReader.NameOf(group)}: "
                + $"{string.Join("; ", problems)}.",
            $"correct the target group, or change \"kibanaTargetGroup\" in InfraOptions; then run {Advice.Rerun}");
    }

    /// <summary>
    /// Checks Kibana's health in the target groups that it was last deployed with. Target groups added since then are ignored.
    /// </summary>
    /// <returns>Null when every target group reports Kibana's task as healthy.</returns>
    public async Task<string?> FindHealthProblemAsync(KibanaState state, CancellationToken cancellation)
    {
        foreach (var group in Outputs.TargetGroups.Intersect(state.DeployedTask?.TargetGroups ?? []))
        {
            var problem = await new TargetGroupReader(aws, group).FindHealthProblemAsync(state.Address, cancellation);
            if (problem is not null) return problem;
        }

        return null;
    }

    /// <exception cref="StageException">A load balancer does not report Kibana's task as healthy in time.</exception>
    public async Task WaitUntilHealthyAsync(CancellationToken cancellation)
    {
        if (Outputs.TargetGroups is []) return;

        string? problem = null;
        await foreach (var _ in new Wait("the load balancer to accept Kibana", HealthTimeout, Backoff, clock).PollsAsync(cancellation))
        {
            problem = await FindHealthProblemAsync(await service.ReadAsync(cancellation), cancellation);
            if (problem is null) return;
        }

        throw new StageException($"Kibana is running, but {problem}. Elasticsearch is not affected.", HealthRemedy);
    }

    public async Task<StageOutcome> AddAddressAsync(StageOutcome outcome, QuorumSettings settings, CancellationToken cancellation)
    {
        if (Warning(settings) is { } warning) outcome = outcome.Warn(warning);
        if (Outputs.TargetGroups is not [var group, ..]) return outcome;

        var address = Outputs.Url ?? $"the load balancer of the target group {TargetGroupReader.NameOf(group)}";
        var dnsHint = Outputs.BalancerDnsName is null ? "" : $" (in your DNS, point this host name to {Outputs.BalancerDnsName})";
        outcome = outcome.With([new("address", address)]).Advising($"Kibana is at {address}{dnsHint}");
        if (settings.Cloud != CloudKind.Local) return outcome;

        var localUrl = await EmbeddedNetwork.BalancerUrlOfAsync(settings, TargetGroupReader.NameOf(group), cancellation);
        return outcome.Advising($"that address does not work on the embedded AWS (no DNS or certificates), so open {localUrl}");
    }

    private string? Warning(QuorumSettings settings) => Outputs switch
    {
        { Host: not null, TargetGroups: [] } =>
            $"Quorum does not route {Outputs.Host} to Kibana: set \"kibanaCertificate\" or \"kibanaTargetGroup\" in InfraOptions",
        { TargetGroup: not null } when settings.Infra.KibanaCidrs is [] =>
            $"only members of the clients security group can reach {Outputs.Host}: "
                + "add your users' networks to \"kibanaCidrs\" in InfraOptions",
        _ => null,
    };
}
