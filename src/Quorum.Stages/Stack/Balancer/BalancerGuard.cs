using Pulumi.Automation;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Input.Settings;
using Quorum.Provisioning;
using Quorum.Stack.Engines;
using Quorum.Stack.Graph;

namespace Quorum.Stack.Balancer;

/// <summary>
/// Stops a plan that replaces the clients' load balancer. The new load balancer has the same name, so Pulumi must first delete the old
/// listener and load balancer. If an endpoint service uses the load balancer, AWS refuses to delete it, and it is left without a listener.
/// </summary>
internal static class BalancerGuard
{
    public const string Name = "balancer";

    private const string Stopped = "The stack update was refused. It would replace the load balancer";

    /// <summary>Returns the stack's endpoint service in front of the balancer, or null.</summary>
    public static GraphResource? ServiceIn(ResourceGraph stack)
    {
        var inArn = $"/{stack.Named(Name)?.Text("name")}/";
        return stack.OfType(AwsTypes.EndpointService)
            .FirstOrDefault(service => service.Texts("networkLoadBalancerArns").Any(arn => arn.Contains(inArn, StringComparison.Ordinal)));
    }

    /// <summary>Returns true if a stack update was refused because it would replace the load balancer.</summary>
    public static bool HasStopped(StageException refusal) => refusal.Message.Contains(Stopped, StringComparison.Ordinal);

    /// <summary>
    /// Corrects a plan that was computed without Pulumi's preview. If the load balancer gets a different subnet in the same zone, such a
    /// plan shows an update, but Pulumi would replace the load balancer. A move to another zone remains an update, because
    /// <see cref="PreviousSubnets"/> applies it in place.
    /// </summary>
    public static StackPlan WithReplacement(StackPlan plan, ResourceGraph before, InfraConfig wanted)
    {
        var present = ListOf("zoneLetters").Zip(ListOf("subnetIds"));
        var inSameZones = present.Where(subnet => wanted.ZoneLetters.Contains(subnet.First)).Select(subnet => subnet.Second);
        if (!inSameZones.Except(wanted.SubnetIds).Any()) return plan;

        return plan with { Steps = [.. plan.Steps.Select(Replacing)] };

        string[] ListOf(string key) => before.Config.GetValueOrDefault(key, "").Split(',', StringSplitOptions.RemoveEmptyEntries);

        static PlannedStep Replacing(PlannedStep step) =>
            step is { Name: Name, Operation: OperationType.Update } ? step with { Operation = OperationType.Replace } : step;
    }

    /// <exception cref="StageException">The plan replaces the balancer, and that cannot succeed or is not allowed.</exception>
    public static void Require(IReadOnlyList<PlannedStep> plan, ResourceGraph stack, Consent consent)
    {
        var replaced = plan.Where(step => step.Operation == OperationType.Replace).Select(step => step.Name).ToList();
        if (!replaced.Contains(Name)) return;

        if (ServiceIn(stack) is { } service)
            throw new StageException(
                $"{Stopped}, which AWS does not delete while the endpoint service {service.Id} uses it. "
                    + $"The update would fail after deleting the listener. All clients would be cut off.",
                $"undo the change to the load balancer's subnets, in the settings or in the account, then {Advice.Again}\n"
                    + "to replace the load balancer, first delete the VPC endpoints, "
                    + "and deploy the previous settings with \"endpointPrincipals\" removed, which deletes the endpoint service. "
                    + "Deploy your change after that");
        // If the entire cluster moves to another VPC, the user must already confirm that move with --allow, so do not ask twice.
        if (replaced.Contains("sg-slots") || consent.AllowsThisRun(Name)) return;

        throw new StageException(
            $"{Stopped}. The usual cause is that its subnets in AWS differ from those in your settings. "
                + "No client would be able to connect until the new load balancer is running.",
            $"if you intend to replace it: {consent.Allowing([Name])}");
    }
}
