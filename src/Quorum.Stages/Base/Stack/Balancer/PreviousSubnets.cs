using Pulumi.Automation;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Infra.Config;

namespace Quorum.Base.Stack.Balancer;

/// <summary>
/// Removes the load balancer from a zone that the cluster is leaving. Pulumi's provider would replace the load balancer to do so. To avoid
/// that, a first stack update keeps the zone's subnet, Quorum detaches the subnet through the AWS API, and a second update deletes the
/// subnet.
/// </summary>
/// <param name="settings">The settings that apply after both updates.</param>
internal sealed class PreviousSubnets(ClusterStack stack, QuorumSettings settings, CancellationToken cancellation)
{
    private static readonly TimeSpan RemovalTimeout = TimeSpan.FromMinutes(10);

    private static readonly Func<int, TimeSpan> Backoff = Wait.ExponentialBackoff(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(15));

    private readonly GraphResource? _balancer = stack.State.Graph.Named(BalancerGuard.Name);
    private readonly FormerZone? _formerZone = new ZoneExchange(settings.Infra, StackZone.ZonesIn(stack.State.Graph)).ReplacedZone;
    private string[] _subnetsToRemove = [];
    private string? _whyNotRemovable;
    private bool _hasReadFailed;

    /// <summary>
    /// Quorum's settings for the first stack update when the cluster leaves an availability zone. They keep that zone's subnet, because
    /// Quorum detaches the load balancer from the subnet only after this update.
    /// </summary>
    public QuorumSettings FirstUpdateSettings => (_subnetsToRemove, _formerZone) switch
    {
        ([], _) => settings,
        (_, null) => SettingsKeepingBalancerSubnets,
        (_, { } zone) => WithKeptSlots(settings.Infra.Kept with { FormerZone = zone with { HasNat = false } }),
    };

    /// <summary>
    /// Quorum's settings for Pulumi's preview. When the cluster leaves an availability zone, that zone's subnet is deleted by a separate,
    /// second stack update. These settings make the preview include that deletion.
    /// </summary>
    public QuorumSettings PreviewSettings => CanBeRemoved ? SettingsKeepingBalancerSubnets : FirstUpdateSettings;

    private QuorumSettings SettingsKeepingBalancerSubnets => WithKeptSlots(settings.Infra.Kept with { BalancerSubnets = _subnetsToRemove });

    private bool CanBeRemoved => _subnetsToRemove.Length > 0 && _whyNotRemovable is null;

    private BalancerClient Client =>
        new(stack.Clients.CreateSignedClient, stack.Clients.CreateWriteClient, stack.Clients.Ec2, cancellation);

    /// <summary>
    /// Finds the load balancer's subnets in zones that the cluster is leaving. Queries AWS only if the Pulumi state shows a load balancer
    /// subnet that is no longer configured.
    /// </summary>
    public static async Task<PreviousSubnets> ReadAsync(ClusterStack stack, QuorumSettings settings, CancellationToken cancellation)
    {
        var previous = new PreviousSubnets(stack, settings, cancellation);
        previous._subnetsToRemove = previous.SubnetsToRemove();
        if (previous._subnetsToRemove.Length > 0)
            previous._whyNotRemovable = await AwsFailures.OrElse(previous.OnReadFailure, previous.CheckDetachableAsync);
        return previous;
    }

    /// <summary>
    /// Detaches the load balancer from its subnets in zones that the cluster is leaving, and updates the Pulumi state. A failure causes
    /// only a warning, because an unused subnet does no harm.
    /// </summary>
    /// <returns>True if the subnets were detached. Another stack update must then run to delete them.</returns>
    public async Task<bool> TryRemoveAsync(IClock clock)
    {
        if (!CanBeRemoved) return false;

        stack.Log.Report(BalancerGuard.Name, "leaving the previous zone", Words.List(_subnetsToRemove));
        // The next call changes the load balancer without Pulumi. First mark it as outdated in the Pulumi state, so that the next run
        // refreshes it if this process is killed.
        await stack.SaveRepairNoteAsync([], [_balancer!.Urn], cancellation);
        _whyNotRemovable = await AwsFailures.OrElse(DescribeFailure, () => RemoveAsync(clock));
        await new SavedRefresh(stack, cancellation).ImportAndVerifyAsync(adopted: []);
        return _whyNotRemovable is null;
    }

    /// <summary>
    /// Adds the load balancer's subnet change to the plan. Pulumi's preview omits it, because Quorum makes the change directly in AWS. If
    /// the change is blocked, adds a warning instead.
    /// </summary>
    public StackPlan AddTo(StackPlan plan)
    {
        if (_balancer is null || _subnetsToRemove is []) return plan;
        if (_whyNotRemovable is not null) return plan with { Warnings = [.. plan.Warnings, LogKeptSubnetWarning()] };
        if (plan.Steps.Any(step => step.Urn == _balancer.Urn)) return plan;

        return plan with
        {
            Steps = [.. plan.Steps, new(_balancer.Urn, _balancer.Type, OperationType.Update)],
            Changes = [.. plan.Changes, new("update", _balancer.Type, _balancer.Name, "subnets")],
            UnchangedCount = plan.UnchangedCount - 1,
        };
    }

    /// <summary>Works like <see cref="AddTo"/>, but draws no conclusion from a failed read, which a deployment may be allowed.</summary>
    public StackPlan AddToPreview(StackPlan plan)
    {
        if (!_hasReadFailed) return AddTo(plan);

        var warning = $"not checked: whether the load balancer can leave the subnet {Words.List(_subnetsToRemove)} of the previous zone, "
            + $"because {_whyNotRemovable}. A deployment checks this, and removes the subnet if it can";
        return plan with { Warnings = [.. plan.Warnings, warning] };
    }

    private string? OnReadFailure(Exception failure)
    {
        _hasReadFailed = true;
        return DescribeFailure(failure);
    }

    private string LogKeptSubnetWarning()
    {
        var warning = $"the load balancer keeps the subnet {Words.List(_subnetsToRemove)} "
            + $"in the availability zone that the cluster is leaving, "
            + $"because {_whyNotRemovable}. "
            + $"The unused subnet does no harm, and each deployment tries again to remove it; see {Advice.Docs("zone-lost")}";

        // Log the warning as well as returning it for the summary. The stack update that removes drained slots prints no summary, so the
        // user would otherwise miss the warning.
        stack.Log.Warn(warning);
        return warning;
    }

    private string[] SubnetsToRemove()
    {
        var infra = settings.Infra;
        if (_balancer is null || !infra.LoadBalancer || infra.Kept.FormerZone is not null) return [];

        var currentSubnets = _balancer.Texts("subnets").ToList();
        if (_formerZone is not null)
            return [.. currentSubnets.Where(id => id == stack.State.Graph.Named($"private-{_formerZone.Letter}")?.Id)];

        var staysInExternalVpc = currentSubnets.Intersect(infra.SubnetIds).Any();
        return staysInExternalVpc ? [.. currentSubnets.Except(infra.SubnetIds)] : [];
    }

    /// <returns>The reason why the old subnets cannot be detached from the load balancer, or null if there is no obstacle.</returns>
    private async Task<string?> CheckDetachableAsync()
    {
        // A load balancer has only one subnet per zone, so it cannot keep an old subnet whose replacement is in the same zone.
        var found = await FindAsync();
        _subnetsToRemove =
        [
            .. _subnetsToRemove.Where(id => found?.Zones.GetValueOrDefault(id) is { } zone && !settings.Infra.Zones.Contains(zone))
        ];
        if (_subnetsToRemove is [] || BalancerGuard.FindEndpointService(stack.State.Graph)?.Id is not { } service) return null;

        var endpoints = await Client.EndpointsOfAsync(service);
        return endpoints is []
            ? null
            : $"AWS cannot remove a subnet while clients' VPC endpoints are connected to the load balancer ({Words.List(endpoints)})";
    }

    /// <inheritdoc cref="CheckDetachableAsync"/>
    private async Task<string?> RemoveAsync(IClock clock)
    {
        if (await FindAsync() is { } found) await Client.SetSubnetsAsync(found.Arn, found.Zones.Keys.Except(_subnetsToRemove));

        var wait = new Wait("the load balancer to leave the previous zone", RemovalTimeout, Backoff, clock);
        return await wait.UntilAsync(HasLeftAsync, cancellation) ? null : $"AWS has not removed it within {Durations.Text(RemovalTimeout)}";

        async Task<bool> HasLeftAsync() => await FindAsync() is not { } balancer || !_subnetsToRemove.Any(balancer.Zones.ContainsKey);
    }

    private Task<FoundBalancer?> FindAsync() => Client.FindAsync(_balancer!.Text("name")!);

    private QuorumSettings WithKeptSlots(KeptSlots kept) => settings with { Infra = settings.Infra with { KeptSlots = kept.ToText() } };

    private static string? DescribeFailure(Exception failure) => $"a call to AWS failed ({failure.Message})";
}
