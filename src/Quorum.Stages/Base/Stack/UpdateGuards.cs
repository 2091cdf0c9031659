using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Balancer;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Quorum.Base.Stack;

/// <summary>
/// The safety checks of a stack update that need no AWS account. ProvisionInfra, its dry run, Plan and <c>Plan --since</c> all run them.
/// </summary>
internal static class UpdateGuards
{
    /// <summary>
    /// Runs all safety checks on a plan. Checks that <c>--allow</c> cannot override run first, so that Quorum does not suggest that flag
    /// for a plan that would be refused anyway.
    /// </summary>
    /// <exception cref="StageException">A check refuses the plan.</exception>
    public static void Require(StackPlan plan, ResourceGraph stack, QuorumSettings settings)
    {
        FixedOptions.RequireKmsKeyKept(stack, settings.Infra);
        FixedOptions.RequireIamPathUnchanged(plan.Steps);
        new ZoneExchange(settings.Infra, StackZone.ZonesIn(stack)).RequireFreeAddressRange();
        BalancerGuard.RequireNoReplacement(plan.Steps, stack, settings.Consent);

        var destroyed = plan.Steps.Where(step => DriftGuard.Destroys(step.Operation)).Concat(plan.BlockedSteps);
        var allowed = destroyed.Select(step => step.Name).Where(settings.Consent.Allows).ToList();
        DriftGuard.Require(plan.Steps, allowed);
        if (settings.Provision.AsDeployRole) DriftGuard.RequireNothingByHand(plan.Steps, settings.Profile);

        var namesWithoutConsent = plan.BlockedSteps.Select(step => step.Name).Except(allowed).ToList();
        if (namesWithoutConsent.Count > 0)
            throw new StageException(
                $"The stack update was refused. It would destroy protected resources: {Words.List(namesWithoutConsent)}.",
                $"if you mean it: {settings.Consent.CommandWithAllow(namesWithoutConsent)}");
    }
}
