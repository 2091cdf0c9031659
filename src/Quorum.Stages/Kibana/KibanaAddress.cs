using Quorum.Aws;
using Quorum.Clients.Access;
using Quorum.Foundation;
using Quorum.Infra.Kibana;
using Quorum.Provisioning;
using Quorum.Settings;
using Quorum.Stack.Graph;

namespace Quorum.Kibana;

/// <summary>Checks the way from the load balancers to Kibana, and tells people where it is.</summary>
internal sealed class KibanaAddress(AwsClients aws, InfraOutputs infra, KibanaService service, IClock clock)
{
    /// <summary>A target that failed its checks while Kibana started must pass several in a row.</summary>
    private static readonly TimeSpan HealthLimit = TimeSpan.FromMinutes(10);

    private static readonly Func<int, TimeSpan> Pauses = Wait.Growing(TimeSpan.FromMilliseconds(500), TimeSpan.FromSeconds(10));

    private KibanaOutputs Place => infra.Kibana!;

    public Remedy Cure
    {
        get
        {
            if (Place.TeamsTargetGroup is null) return $"{Advice.Deploy} puts back Kibana's load balancer and its rules";

            return $"give your load balancer the security group {infra.ClientSecurityGroupId} and the cluster's three zones, "
                + $"and let it check {KibanaBalancer.HealthPath} for {KibanaBalancer.HealthCodes}; then {Advice.Deploy}";
        }
    }

    /// <summary>Checks a team's group before Kibana joins it. A later flaw must not keep the nodes from being rolled.</summary>
    /// <exception cref="StageException">Kibana could not serve there.</exception>
    public async Task RequireFitAsync(CancellationToken cancellation)
    {
        if (Place.TeamsTargetGroup is not { } group) return;

        var seen = await service.ReadAsync(cancellation);
        if (seen.HasJoined(group)) return;

        var flaws = await new TargetGroupReader(aws, group).FlawsAsync(infra.VpcId, cancellation);
        if (flaws is []) return;

        throw new StageException(
            $"No slot was touched, because Kibana cannot join the target group {TargetGroupReader.NameOf(group)}: "
                + $"{string.Join("; ", flaws)}.",
            $"correct the group, or kibanaTargetGroup in InfraOptions; then {Advice.Again}");
    }

    /// <summary>Looks only at the groups of the deployed revision, because the stack may be ahead of it.</summary>
    /// <returns>Null when each of them calls Kibana's task healthy.</returns>
    public async Task<string?> TroubleAsync(KibanaState seen, CancellationToken cancellation)
    {
        foreach (var group in Place.TargetGroups.Intersect(seen.Runs?.TargetGroups ?? []))
        {
            var trouble = await new TargetGroupReader(aws, group).TroubleAsync(seen.Address, cancellation);
            if (trouble is not null) return trouble;
        }

        return null;
    }

    /// <exception cref="StageException">A load balancer does not accept the task.</exception>
    public async Task WaitAsync(CancellationToken cancellation)
    {
        if (Place.TargetGroups is []) return;

        string? trouble = null;
        await foreach (var _ in new Wait("the load balancer to accept Kibana", HealthLimit, Pauses, clock).LooksAsync(cancellation))
        {
            trouble = await TroubleAsync(await service.ReadAsync(cancellation), cancellation);
            if (trouble is null) return;
        }

        throw new StageException($"Kibana runs, but {trouble}. Elasticsearch stays as it is.", Cure);
    }

    public async Task<StageOutcome> TellAsync(StageOutcome outcome, QuorumSettings settings, CancellationToken cancellation)
    {
        if (Warning(settings) is { } warning) outcome = outcome.Warn(warning);
        if (Place.TargetGroups is not [var group, ..]) return outcome;

        var address = Place.Url ?? $"the load balancer of the target group {TargetGroupReader.NameOf(group)}";
        var dns = Place.BalancerDnsName is null ? "" : $", which your DNS must point to {Place.BalancerDnsName}";
        outcome = outcome.With([new("address", address)]).Advising($"Kibana is at {address}{dns}");
        if (settings.Cloud != CloudKind.Local) return outcome;

        var here = await EmbeddedNetwork.FrontOfAsync(settings, TargetGroupReader.NameOf(group), cancellation);
        return outcome.Advising($"the embedded AWS has no DNS and no certificates, so open {here}");
    }

    private string? Warning(QuorumSettings settings) => Place switch
    {
        { Host: not null, TargetGroups: [] } =>
            $"Quorum leads nobody from {Place.Host} to Kibana: that takes kibanaCertificate or kibanaTargetGroup",
        { TargetGroup: not null } when settings.Infra.KibanaCidrs is [] =>
            $"only the security group clients reaches {Place.Host}: name your people's networks in kibanaCidrs",
        _ => null,
    };
}
