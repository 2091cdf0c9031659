using Quorum.Cluster;
using Quorum.Commands.Deploy.Consent;
using Quorum.Features.Provisioning;
using Quorum.Features.Stacks.Engines;
using Quorum.Features.Verification;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Pipeline;
using Quorum.Provisioning;
using Quorum.Provisioning.Plan;
using Quorum.Secrets;
using Quorum.Settings;

namespace Quorum.Commands.Deploy;

/// <summary>Puts the previews of the stages together. It only reads.</summary>
internal sealed class DeploymentPlanner(StageContext context)
{
    private readonly PlannedCheckout _checkout = new(context);

    private PlannedImage Image => _checkout.Image;

    /// <param name="since">The file of an earlier plan to compare with. Null compares with the cluster.</param>
    public async Task<DeploymentPlan> MakeAsync(string? since, CancellationToken cancellation)
    {
        if (EarlierResult.OfPlan(context.Settings.Root, since) is { } earlier)
        {
            var comparison = new PlanComparison(context.Settings, _checkout, earlier);
            return comparison.IsOfAnotherCluster
                ? await UncomparedAsync("the earlier plan is of another cluster, which stays as it is", cancellation)
                : await comparison.MakeAsync(cancellation);
        }

        var whyNoAccount = await WhyNoAccountAsync(cancellation);
        return whyNoAccount is null
            ? await CompareWithClusterAsync(cancellation)
            : await UncomparedAsync(whyNoAccount, cancellation);
    }

    private async Task<DeploymentPlan> CompareWithClusterAsync(CancellationToken cancellation)
    {
        await context.RequireAccountAsync(new Progress<StageProgress>(), cancellation);
        var state = await context.Provisioning().ReadAsync(context.Settings, cancellation);
        var present = StackSlots.ClusterOf(state.Graph);
        var infra = await InfraAsync(state.Graph, present, cancellation);

        var obstacles = new Obstacles();
        var removals = new RemovalGuard(context, confirm: null) { Command = Advice.Deploy, IsPreview = true };
        obstacles.Add(await removals.RefusalAsync(cancellation));
        var update = new StackUpdate(context, new Progress<StageProgress>());
        var stack = await obstacles.AskAsync(() => update.PlanAsync(cancellation));

        var (tag, digest) = await Image.LookAsync(cancellation);
        var image = digest is null
            ? $"build and push {Image.Name(tag)}"
            : $"nothing to build or push: {Image.Name(tag)} is in the registry";

        var roll = await RollPreview.MakeAsync(context, Image, cancellation);
        obstacles.Add(roll.Refusal);
        await AskAboutTheNodesAsync(obstacles, roll.Cluster, cancellation);

        var checklist = await context.Upgrade.ChecklistAsync(roll.Cluster, cancellation);
        var running = await obstacles.AskAsync(() => context.Upgrade.RunningAsync(cancellation));
        var declared = await _checkout.Declarations.PlanAsync(
            roll.Cluster, cancellation, isNew: present is null, keepsImage: !roll.Rolls);
        var kibana = await ClusterKibana.PlanAsync(context, roll.Cluster, Image, cancellation);
        var endings = await PlannedEndings.ReadAsync(context, roll.Cluster, cancellation);

        List<PlanEffect> ofNodes =
        [
            .. PlanEffect.OfVersion(running ?? [], context.Settings.ElasticsearchVersion),
            .. PlanEffect.OfSlots(present?.Slots ?? [], context.Settings.Infra.Slots, roll.Restarts),
        ];
        List<PlanEffect> effects =
        [
            .. ofNodes,
            .. PlanEffect.If(ofNodes is [] && roll.Rolls, "run the roll below"),
            .. PlanEffect.If(ofNodes is [] && digest is null, "push a new image"),
            .. EffectsOf(stack, infra, namesOutputs: ofNodes is []),
            .. PlanEffect.If(declared.Changes, "change cluster/"),
            .. PlanEffect.If(kibana is not null, "change Kibana"),
            .. endings.Effects(changesFolder: declared.Changes),
        ];

        var wayBack = await removals.WayBackAsync(cancellation);
        if (wayBack is not null && effects.Count > 0) effects.Insert(0, new("go back"));
        string[] goesBack = wayBack is null ? [] : [$"This deployment {RemovalGuard.GoesBack} {wayBack}."];

        var kept = await _checkout.KeepAsync(tag, infra, cancellation);
        var resources = infra.Render(DiffOf(infra, stack));
        var steps = checklist + roll.Text;
        return new(_checkout.WithWarnings(image), resources, steps, infra.Mermaid, effects.Count > 0, kept)
        {
            Effects = effects,
            Declared = declared.Text,
            Kibana = kibana,
            Refusal = obstacles.Refusal,
            Administrator = _checkout.ForAnAdministrator(stack?.Steps ?? []),
            Warnings = [.. goesBack, .. stack?.Warnings ?? [], .. endings.Warnings],
        };
    }

    /// <summary>Without anything to compare with, a plan still tells the resources and their cost.</summary>
    private async Task<DeploymentPlan> UncomparedAsync(string why, CancellationToken cancellation)
    {
        var infra = await InfraPlan.MakeAsync(context.Settings, cancellation);
        infra = await _checkout.PricedAsync(infra, "no account answers", cancellation);

        var tag = await Image.TagAsync(cancellation);
        var kept = await _checkout.KeepAsync(tag, infra, cancellation);
        var roll = $"not known yet: {why}{Environment.NewLine}";
        var declared = await _checkout.Declarations.PlanAsync(cluster: null, cancellation);
        var obstacles = new Obstacles();
        obstacles.Ask(context.Upgrade.RequireVersion);

        var slots = Words.Count(context.Settings.Infra.Slots.Count, "slot");
        return new(_checkout.WithWarnings(Image.Name(tag)), infra.Render(), roll, infra.Mermaid, Changes: true, kept)
        {
            Effects = [new($"bring it to {slots} on Elasticsearch {context.Settings.ElasticsearchVersion}")],
            Declared = declared.Text,
            Refusal = obstacles.Refusal,
            Warnings = _checkout.MissingPin is { } pin ? [$"Deploy needs a pin first: {pin}"] : [],
            Basis = $"Compared with nothing, because {why.TrimEnd('.')}.",
        };
    }

    private async Task<InfraPlan> InfraAsync(ResourceGraph stack, InfraOutputs? present, CancellationToken cancellation)
    {
        var kept = await new LeavingSlots(context).KeepAsync(StackSlots.Of(stack), cancellation);
        var infra = await InfraPlan.MakeAsync(kept, cancellation);
        if (present is not null && kept.Infra.Kept.Leaving.Length > 0)
            infra = infra with { Billed = await DrainedAsync(present) };
        return await _checkout.PricedAsync(infra, whyNotAsk: null, cancellation);
    }

    /// <summary>Asks what a deployment asks about the version and the security of the running nodes.</summary>
    private async Task AskAboutTheNodesAsync(Obstacles obstacles, ProvisionedCluster? cluster, CancellationToken cancellation)
    {
        await obstacles.AskAsync(() => context.Upgrade.RequireAsync(cancellation));
        if (cluster is null) return;

        await obstacles.AskAsync(() => context.Upgrade.RequireDataAsync(cluster, ClusterUse.Smoke, cancellation));
        if (await context.Store.ReadTlsAsync(cancellation) is not null) obstacles.Ask(_checkout.RequireTlsToStay);
    }

    /// <param name="stack">Null when its preview was refused.</param>
    /// <param name="namesOutputs">Beside a change of the slots, new outputs go without saying.</param>
    private IEnumerable<PlanEffect> EffectsOf(StackPlan? stack, InfraPlan infra, bool namesOutputs)
    {
        if (stack is null) return [new("change the infrastructure")];

        // The embedded AWS also saves a configuration that changes nothing, so its outputs are compared instead.
        var changesOutputs = context.Settings.Cloud == CloudKind.Aws ? stack.ChangesState : infra.ChangesOutputs;
        return PlanEffect.OfStack(stack.Steps, changesOutputs && namesOutputs);
    }

    /// <summary>On an account only the stack knows what is there. Without it, everything would count as new.</summary>
    /// <param name="stack">Null when its preview was refused.</param>
    private string DiffOf(InfraPlan infra, StackPlan? stack)
    {
        if (context.Settings.Cloud != CloudKind.Aws) return infra.RenderDiff();
        if (stack is null) return "What changes is not known, because the preview was refused.\n";
        if (stack.Changes.Count == 0) return InfraPlan.NoChange;

        var changes = stack.Changes.OrderBy(change => PlanTree.Rank(change.Type));
        var lines = changes.Select(change => $"  {change.Change} {change.Type} {change.Name}\n");
        return $"{StackUpdate.Describe(stack)}\n{string.Concat(lines)}";
    }

    /// <summary>Returns the graph as it is once the leaving slots are gone.</summary>
    private async Task<ResourceGraph> DrainedAsync(InfraOutputs present)
    {
        var gone = new Released
        {
            Slots = [.. present.Slots.Select(slot => slot.Name)],
            Allow = context.Settings.Provision.Allow,
        };
        var config = SlotKeeping.Keep(context.Settings.Infra, present, gone);
        return ResourceGraph.Parse(await GraphExport.ExportAsync(config, context.Settings.Profile));
    }

    private async Task<string?> WhyNoAccountAsync(CancellationToken cancellation)
    {
        if (context.Settings.Cloud != CloudKind.Aws) return null;

        var facts = await VerifyReader.ReadCallerAsync(context.Aws, context.Settings, cancellation);
        return facts.Caller.Value is null ? facts.Caller.Error : null;
    }
}
