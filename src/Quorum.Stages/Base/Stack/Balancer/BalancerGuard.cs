using Pulumi.Automation;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Infra;

namespace Quorum.Base.Stack.Balancer;

/// <summary>
/// Prevents a stack update from accidentally replacing the load balancer. A replacement cuts off all clients, because Pulumi must delete
/// the old load balancer before it creates the new one.
/// </summary>
internal static class BalancerGuard
{
    public const string Name = "balancer";

    private const string RefusalMessage = "The stack update was refused. It would replace the load balancer";

    /// <summary>Returns the stack's endpoint service in front of the balancer, or null.</summary>
    public static GraphResource? FindEndpointService(ResourceGraph stack)
    {
        var arnFragment = $"/{stack.Named(Name)?.Text("name")}/";
        return stack.OfType(AwsTypes.EndpointService)
            .FirstOrDefault(service =>
                service.Texts("networkLoadBalancerArns").Any(arn => arn.Contains(arnFragment, StringComparison.Ordinal)));
    }

    /// <summary>
    /// Corrects a plan that was computed without Pulumi's preview. If the load balancer gets a different subnet in the same zone, such a
    /// plan shows an update, but Pulumi would replace the load balancer. A move to another zone remains an update, because
    /// <see cref="PreviousSubnets"/> applies it in place.
    /// </summary>
    public static StackPlan WithReplacement(StackPlan plan, ResourceGraph before, InfraConfig wanted)
    {
        var currentSubnets = ConfigList("zoneLetters").Zip(ConfigList("subnetIds"));
        var subnetsInKeptZones = currentSubnets.Where(subnet => wanted.ZoneLetters.Contains(subnet.First)).Select(subnet => subnet.Second);
        if (!subnetsInKeptZones.Except(wanted.SubnetIds).Any()) return plan;

        return plan with { Steps = [.. plan.Steps.Select(AsReplacement)] };

        string[] ConfigList(string key) => before.Config.GetValueOrDefault(key, "").Split(',', StringSplitOptions.RemoveEmptyEntries);

        static PlannedStep AsReplacement(PlannedStep step) =>
            step is { Name: Name, Operation: OperationType.Update } ? step with { Operation = OperationType.Replace } : step;
    }

    /// <exception cref="StageException">The plan replaces the load balancer without <c>--allow balancer</c>. Also thrown despite that
    /// option if a PrivateLink endpoint service uses the load balancer, because AWS would refuse the deletion.</exception>
    public static void RequireNoReplacement(IReadOnlyList<PlannedStep> plan, ResourceGraph stack, Consent consent)
    {
        var replaced = plan.Where(step => step.Operation == OperationType.Replace).Select(step => step.Name).ToList();
        if (!replaced.Contains(Name)) return;

        if (FindEndpointService(stack) is { } service)
            throw new BalancerReplacementException(
                $"{RefusalMessage}, which AWS does not delete while the endpoint service {service.Id} uses it. "
                    + $"The update would fail after deleting the listener. All clients would be cut off.",
                $"the usual cause is a change to its subnets, in your settings or in AWS; undo that change, then {Advice.Rerun}\n"
                    + "or replace the load balancer in three steps: (1) have the clients' VPC endpoints for that service deleted; "
                    + "(2) deploy without your change and without \"endpointPrincipals\", which deletes the endpoint service; "
                    + "(3) deploy your change");
        // A move to another VPC may replace the load balancer without --allow balancer, because another check requires consent for the
        // entire move.
        if (replaced.Contains("sg-slots") || consent.AllowsThisRun(Name)) return;

        throw new BalancerReplacementException(
            $"{RefusalMessage}. The usual cause is that its subnets in AWS differ from those in your settings. "
                + "No client would be able to connect until the new load balancer is running.",
            $"if you intend to replace it: {consent.CommandWithAllow([Name])}");
    }
}
