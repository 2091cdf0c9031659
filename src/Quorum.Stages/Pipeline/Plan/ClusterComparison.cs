using Quorum.Base.Cluster;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Stack;
using Quorum.Base.Stack.Costs;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Features.History;
using Quorum.Features.Images;
using Quorum.Features.Kibana;
using Quorum.Features.Verification;
using Quorum.Foundation;
using Quorum.Infra.Export;
using Quorum.Operations.Roll;
using Quorum.Pipeline.Plan.Guards;

namespace Quorum.Pipeline.Plan;

/// <summary>Gathers the data for a plan by previewing each stage against the deployed cluster. Changes nothing.</summary>
internal sealed class ClusterComparison(StageContext context, PlannedCheckout checkout)
{
    public async Task<PlanFacts> ReadAsync(CancellationToken cancellation)
    {
        await context.CheckAccountAsync(new Progress<StageProgress>(), cancellation);
        var state = await context.CreateProvisionStage().ReadAsync(context.Settings, cancellation);
        var present = StackSlots.ClusterOf(state.Graph);
        var infra = await InfraAsync(state.Graph, present, cancellation);

        var guard = new RemovalGuard(context, confirm: null) { RerunCommand = Advice.Deploy, IsPreview = true };
        var tagNotes = new List<string>();
        var progress = new SynchronousProgress<StageProgress>(step =>
        {
            if (step.Item == StackLog.ForeignTagsItem) tagNotes.Add($"{step.Item}: {step.State} ({step.Detail})");
        });
        var results = new RunResults();
        results.Images.Planned = checkout.Image;
        var guarded = new GuardedRun(context, results, progress, cancellation)
        {
            IsPreview = true,
            RemovalGuard = guard,
        };
        var problems = await AllGuards.ProblemsAsync(guarded);
        var stack = await NullOnFailureAsync(guarded.StackPlanAsync());

        var (tag, digest) = await checkout.Image.FindInRegistryAsync(cancellation);
        var image = digest is null
            ? $"build and push {checkout.Image.Name(tag)}"
            : $"nothing to build or push: {checkout.Image.Name(tag)} is in the registry";

        var roll = await guarded.PreviewRollAsync();
        var checklist = await context.VersionCheck.ChecklistAsync(roll.Cluster, cancellation);
        var runningVersions = await NullOnFailureAsync(context.VersionCheck.RunningAsync(cancellation));
        var declared = await guarded.ReadDeclaredPlanAsync();
        var definitionRemovals = declared.HasChanges && roll.Cluster is not null
            ? await new Removals(context).FindInDefinitionsAsync(roll.Cluster, cancellation)
            : null;
        var next = await NextDeployment.ReadAsync(context, tag, cancellation);
        var expiries = await PlannedExpiries.ReadAsync(context, roll.Cluster, cancellation);
        string[] warnings =
        [
            .. new[] { roll.RollbackWarning }.OfType<string>(), .. roll.ManualChanges,
            .. next.Warnings, .. stack?.Warnings ?? [], .. expiries.Warnings,
        ];

        var restartNote = checkout.RestartNote(roll.Restarts is [] ? null : next.Record.History.ManifestOf(next.Record.Deployed.Nodes));
        var resourceChanges = await DiffOfAsync(infra, guarded.StackPlanAsync());
        return new(infra, image, infra.Render(resourceChanges), checklist + roll.Text, declared.Text)
        {
            Slots = present?.Slots ?? [],
            Versions = roll.RollbackWarning is null ? runningVersions ?? [] : [],
            Restarts = roll.Restarts,
            AreRestartsKnown = roll.IsPredicted || present is null,
            HasRollSteps = roll.HasSteps,
            RollOutline = roll.HasSteps ? roll.Outline : [],
            ResourceChanges = resourceChanges,
            PushesImage = digest is null,
            Stack = stack,

            // The embedded AWS reports a stack change even for an edit that has no effect. For a local cluster, therefore compare the
            // planned stack outputs with the deployed outputs instead.
            ChangesOutputs = context.Settings.Cloud == CloudKind.Aws ? stack?.ChangesState == true : infra.ChangesOutputs,
            ChangesDefinitions = declared.HasChanges,
            Kibana = await ClusterKibana.PlanAsync(context, roll.Cluster, checkout.Image, cancellation),
            Removals = [.. Removals.FindInStack(state.Graph, context.Settings.Infra), .. definitionRemovals ?? []],
            AreRemovalsKnown = definitionRemovals is not null || !declared.HasChanges || present is null,
            RevertNotice = await guard.DescribeRevertAsync(cancellation),
            OtherEffects = [.. expiries.Effects(changesDeclarations: declared.HasChanges)],
            Differences = [.. next.Changes().Union(RestartCause.Of(next))],
            Problems = [.. problems, .. warnings.Select(warning => Problem.Warning(warning))],
            Notes = [.. declared.Notes, .. roll.Notes, .. restartNote, .. tagNotes, .. OptionNotes.WhyKibanaIsRemoved(next)],
            ComparisonNote = guarded.SkippedGuards is [] ? null : $"Not checked: {string.Join("; ", guarded.SkippedGuardLines)}.",
        };
    }

    /// <summary>
    /// Awaits one part of the plan, such as the Pulumi preview. If that part fails, returns null so that the rest of the plan can still be
    /// shown. The plan's safety checks report the failure.
    /// </summary>
    private static async Task<T?> NullOnFailureAsync<T>(Task<T> part) where T : class
    {
        try
        {
            return await part;
        }
        catch (StageException)
        {
            return null;
        }
    }

    private async Task<InfraPlan> InfraAsync(ResourceGraph stack, InfraOutputs? present, CancellationToken cancellation)
    {
        var settingsWithLeaving = await new LeavingSlots(context).SettingsWithLeavingAsync(StackSlots.Of(stack), cancellation);
        var infra = await InfraPlan.MakeAsync(KeptGroups.AddFromState(settingsWithLeaving, stack), cancellation);
        if (present is not null && settingsWithLeaving.Infra.Kept.Leaving.Length > 0)
            infra = infra with { BilledGraph = await ResourcesAfterDrainAsync(present) };
        return await checkout.WithPricesAsync(infra, whyNoLivePrices: null, cancellation);
    }

    /// <summary>
    /// Describes the resource changes. On real AWS they come from the stack's preview, because only the stack records which resources
    /// exist.
    /// </summary>
    /// <param name="preview">The stack's preview. It fails if Pulumi fails, and also if a safety check refuses Pulumi's result.</param>
    private async Task<string> DiffOfAsync(InfraPlan infra, Task<StackPlan> preview)
    {
        if (context.Settings.Cloud != CloudKind.Aws) return infra.RenderDiff();
        if (await NullOnFailureAsync(preview) is not { } stack)
            return $"The changes are not listed. {PlanOutline.LinesOf(preview.Exception!.InnerException!.Message).FirstOrDefault()}\n";

        if (stack.Changes.Count == 0) return InfraPlan.NoChange;

        var changes = stack.Changes.OrderBy(change => PlanTree.Rank(change.Type));
        var lines = changes.Select(change => $"  {change.Change} {change.Type} {change.Name}\n");
        return $"{StackUpdate.Describe(stack)}\n{string.Concat(lines)}";
    }

    /// <summary>Returns the AWS resources that will remain after the deployment has drained and removed slots.</summary>
    private async Task<ResourceGraph> ResourcesAfterDrainAsync(InfraOutputs present)
    {
        var released = new Released
        {
            Slots = [.. present.Slots.Select(slot => slot.Name)],
            Allow = context.Settings.Provision.Allow,
        };
        var config = SlotKeeping.Keep(context.Settings.Infra, present, released);
        return ResourceGraph.Parse(await GraphExport.ExportAsync(config, context.Settings.Profile));
    }
}
