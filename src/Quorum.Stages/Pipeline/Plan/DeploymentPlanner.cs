using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Stack.Costs;
using Quorum.Base.Stack.Graph;
using Quorum.Features.History;
using Quorum.Features.Updates;
using Quorum.Features.Verification;
using Quorum.Foundation;
using Quorum.Pipeline.Plan.Guards;

namespace Quorum.Pipeline.Plan;

/// <summary>Creates a deployment plan by comparing the checkout with the cluster or with an earlier plan. Changes nothing.</summary>
internal sealed class DeploymentPlanner(StageContext context)
{
    private readonly PlannedCheckout _checkout = new(context);

    private QuorumSettings Settings => context.Settings;

    /// <param name="since">The file of an earlier plan to compare with. Null compares with the cluster.</param>
    public async Task<DeploymentPlan> CreateAsync(string? since, CancellationToken cancellation)
    {
        var facts = await ReadAsync(since, cancellation);
        var savedPlan = PlanMasking.Mask(await ToSavedPlanAsync(facts.Infra, cancellation));
        var effects = EffectsOf(facts);
        string[] revertWarnings = facts.RevertNotice is null
            ? []
            : [$"This deployment {RemovalGuard.RevertNoticePrefix} {facts.RevertNotice}."];
        var problems = facts.Problems;
        var profileWarnings = SettingsWarnings.OfProfile(Settings)
            .Concat(RoleWarnings.Of(Settings.Infra.Slots))
            .Concat(new Update(Settings.Root).ReleaseWarnings());

        // Warn about unused overrides of safety checks only if nothing was refused. A refusal skips the later checks, which might have
        // needed those overrides.
        var refusal = Problem.ToException(problems);
        var warnings = problems.Where(problem => problem.IsWarning).Select(problem => problem.What);
        var unusedOverrideWarnings = facts.Slots is not null && refusal is null ? Settings.Consent.UnusedWarnings : [];
        return new(facts, _checkout.WithWarnings(facts.ImageText), savedPlan)
        {
            Effects = effects,
            Losses = [.. PlannedLoss.Of(facts, effects)],
            Refusal = refusal,
            RestartedSlots = facts.AreRestartsKnown ? [.. facts.Restarts.Select(note => note.Slot).Distinct().Order()] : null,
            AdministratorSteps = _checkout.AdministratorWarning(facts.Stack?.Steps ?? []),
            Warnings = [.. revertWarnings, .. warnings, .. profileWarnings, .. unusedOverrideWarnings],
            Notes = [.. _checkout.ImageWarnings, .. facts.Infra.PolicyWarnings, .. facts.Notes],
            Outline = facts.Slots is [_, ..] ? new(facts) : null,
        };
    }

    private async Task<PlanFacts> ReadAsync(string? since, CancellationToken cancellation)
    {
        if (EarlierResult.OfPlan(Settings.Root, since) is { } earlier)
        {
            var before = new EarlierCluster(Settings, await UnmaskedAsync(earlier, cancellation));
            return before.IsDifferentCluster
                ? await PlanWithoutComparisonAsync(
                    "the file passed to --since describes a different cluster than your profile. "
                        + "The profile's cluster is therefore shown as new, and the other cluster is not affected", cancellation)
                : await new PlanComparison(Settings, _checkout, before).ReadAsync(cancellation);
        }

        return await WhyNoAccountAsync(cancellation) is { } why
            ? await PlanWithoutComparisonAsync(why, cancellation)
            : await new ClusterComparison(context, _checkout).ReadAsync(cancellation);
    }

    private async Task<KeptPlan> ToSavedPlanAsync(InfraPlan infra, CancellationToken cancellation) =>
        await _checkout.ToSavedPlanAsync(await _checkout.Image.TagAsync(cancellation), infra, cancellation);

    private async Task<KeptPlan> UnmaskedAsync(KeptPlan earlier, CancellationToken cancellation)
    {
        if (!PlanMasking.HasMasks(earlier)) return earlier;

        var infra = await InfraPlan.MakeAsync(Settings, cancellation, earlier.Graph.GetRawText());
        return PlanMasking.Unmask(earlier, await ToSavedPlanAsync(infra, cancellation));
    }

    /// <summary>Returns the deployment's effects, most destructive first, because a reviewer may read only the first line.</summary>
    private List<PlanEffect> EffectsOf(PlanFacts facts)
    {
        if (facts.Slots is null)
            return [new($"set up {Words.Count(Settings.Infra.Slots.Count, "slot")} on Elasticsearch {Settings.ElasticsearchVersion}")];

        List<PlanEffect> nodeEffects =
        [
            .. PlanEffect.ForVersion(facts.Versions, Settings),
            .. PlanEffect.ForSlots(facts.Slots, Settings.Infra.Slots, facts.Restarts),
        ];

        // If the plan already lists changes to the nodes, omit the resulting changes to the stack's outputs.
        var stackEffects = facts.Stack is null
            ? [new("change the infrastructure")]
            : PlanEffect.ForStack(facts.Stack.Steps, facts.ChangesOutputs && nodeEffects is []);
        List<PlanEffect> effects =
        [
            .. nodeEffects,
            .. PlanEffect.If(nodeEffects is [] && facts.HasRollSteps, "run the roll below"),
            .. PlanEffect.If(nodeEffects is [] && facts.PushesImage, "push a new image"),
            .. stackEffects,
            .. PlanEffect.If(facts.ChangesDefinitions, "apply changes from cluster/"),
            .. PlanEffect.If(facts.Kibana is not null, "change Kibana"),
            .. facts.OtherEffects,
        ];
        if (effects is []) return [];

        if (facts.RevertNotice is not null) effects.Insert(0, new("revert commits") { LossKind = "revert" });
        return [.. PlanEffect.ForRemovals(facts.Removals), .. effects];
    }

    /// <summary>Creates a plan when there is nothing to compare with. The plan still shows the resources and their cost.</summary>
    private async Task<PlanFacts> PlanWithoutComparisonAsync(string why, CancellationToken cancellation)
    {
        var infra = await InfraPlan.MakeAsync(Settings, cancellation);
        infra = await _checkout.WithPricesAsync(infra, "no AWS account is reachable", cancellation);

        var image = _checkout.Image.Name(await _checkout.Image.TagAsync(cancellation));
        var declared = await _checkout.Declarations.PlanAsync(cluster: null, cancellation);
        var versionProblem = VersionGuards.Evaluate(new VersionStep(Settings, RunningVersions: []));
        var pin = _checkout.Image.MissingPinError is { } missing ? Problem.Warning($"Deploy needs a pinned base image: {missing}") : null;
        return new(infra, image, infra.Render(), $"not known yet: {why}{Environment.NewLine}", declared.Text)
        {
            Problems = [.. new[] { versionProblem, pin }.OfType<Problem>()],
            ComparisonNote = $"This plan was not compared with a deployed cluster, because {why.TrimEnd('.')}.",
        };
    }

    private async Task<string?> WhyNoAccountAsync(CancellationToken cancellation)
    {
        if (Settings.Cloud != CloudKind.Aws) return null;

        var facts = await VerifyReader.ReadCallerAsync(context.Aws, Settings, cancellation);
        return facts.Caller.Value is null ? facts.Caller.Error : null;
    }
}
