using System.Text.Json;
using Quorum.Clients.Pricing;
using Quorum.Cluster;
using Quorum.Cluster.Declarations;
using Quorum.Commands.Deploy.Consent;
using Quorum.Features.Provisioning;
using Quorum.Features.Verification;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Pipeline;
using Quorum.Provisioning;
using Quorum.Provisioning.Plan;
using Quorum.Settings;

namespace Quorum.Commands.Deploy;

/// <summary>Puts the previews of the stages together. It only reads.</summary>
internal sealed class DeploymentPlanner(StageContext context)
{
    private readonly PlannedImage _image = new(context);
    private readonly ClusterDeclarations _declarations = new(context);

    /// <param name="since">The file of an earlier plan to compare with. Null compares with the cluster.</param>
    public async Task<DeploymentPlan> MakeAsync(string? since, CancellationToken cancellation)
    {
        var earlier = EarlierResult.OfPlan(context.Settings.Root, since);
        var kibanaTag = _image.Kibana is null ? null : await _image.Kibana.TagAsync(cancellation);

        var plan = earlier is null
            ? await CompareWithClusterAsync(cancellation)
            : await CompareAsync(earlier, cancellation);
        if (earlier is not null && earlier.KibanaTag != kibanaTag)
            plan = plan with { Kibana = KibanaChange(earlier.KibanaTag, kibanaTag) };

        var changes = plan.Changes || plan.Kibana is not null;
        return plan with { Changes = changes, Kept = plan.Kept with { KibanaTag = kibanaTag } };
    }

    private static string KibanaChange(string? before, string? now)
    {
        if (now is null) return "removed";
        return before is null ? "added" : "a new task, for another image";
    }

    private async Task<DeploymentPlan> CompareWithClusterAsync(CancellationToken cancellation)
    {
        var whyNoAccount = await WhyNoAccountAsync(cancellation);
        if (whyNoAccount is not null) return await WithoutAccountAsync(whyNoAccount, cancellation);

        var stack = await context.Provisioning().ReadAsync(context.Settings, cancellation);
        var present = StackSlots.ClusterOf(stack.Graph);
        var kept = await new LeavingSlots(context).KeepAsync(StackSlots.Of(stack.Graph), cancellation);
        var infra = await InfraPlan.MakeAsync(kept, cancellation);
        if (present is not null && kept.Infra.Kept.Leaving.Length > 0)
            infra = infra with { Billed = await DrainedAsync(present) };
        infra = await PricedAsync(infra, whyNotAsk: null, cancellation);
        var (diff, changesInfra) = await DiffAsync(infra, cancellation);

        var (tag, digest) = await _image.LookAsync(cancellation);
        var image = digest is null
            ? $"build and push {_image.Name(tag)}"
            : $"nothing to build or push: {_image.Name(tag)} is in the registry";

        var roll = await RollPreview.MakeAsync(context, _image, cancellation);
        var checklist = await context.Upgrade.ChecklistAsync(roll.Cluster, cancellation);
        var declared = await _declarations.PlanAsync(
            roll.Cluster, cancellation, isNew: present is null, keepsImage: !roll.Rolls);

        var removals = new RemovalGuard(context, confirm: null) { Command = Advice.Deploy, IsPreview = true };
        var refusal = await removals.RefusalAsync(cancellation) ?? roll.Refusal;

        var changes = digest is null || changesInfra || declared.Changes || roll.Rolls;
        return new(Warned(image), infra.Render(diff), checklist + roll.Text, infra.Mermaid, changes, Keep(tag, infra))
        {
            Declared = declared.Text,
            Kibana = await ClusterKibana.PlanAsync(context, roll.Cluster, _image, cancellation),
            Refusal = refusal ?? await RefusalOfGuardsAsync(kept, cancellation),
        };
    }

    /// <summary>Before there are credentials, a plan still tells the resources and their cost.</summary>
    private async Task<DeploymentPlan> WithoutAccountAsync(string why, CancellationToken cancellation)
    {
        var infra = await InfraPlan.MakeAsync(context.Settings, cancellation);
        infra = await PricedAsync(infra, "no account answers", cancellation);

        var tag = await _image.TagAsync(cancellation);
        var image = Warned(_image.Name(tag));
        var roll = $"not known yet: {why}{Environment.NewLine}";
        var declared = await _declarations.PlanAsync(cluster: null, cancellation);
        return new(image, infra.Render(infra.RenderDiff()), roll, infra.Mermaid, Changes: true, Keep(tag, infra))
        {
            Declared = declared.Text,
        };
    }

    /// <summary>Returns what this checkout would do differently from an earlier plan. It asks no account.</summary>
    private async Task<DeploymentPlan> CompareAsync(KeptPlan since, CancellationToken cancellation)
    {
        var infra = await InfraPlan.MakeAsync(context.Settings, cancellation, since.Graph.GetRawText());
        infra = await PricedAsync(infra, "--since asks no account", cancellation);

        var tag = await _image.TagAsync(cancellation);
        var isSameImage = tag == since.Tag;
        var image = isSameImage ? "the same as before" : $"it changes, and gets the tag {_image.Name(tag)}";
        var roll = isSameImage ? "none for the image" : "every slot, for the image";

        var declared = _declarations.Since(since.Declared, since.Values);
        var changes = !isSameImage || !infra.Diff.IsEmpty || _declarations.DiffersFrom(since.Declared);
        return new(
            Warned(image),
            infra.RenderComparison(),
            roll + Environment.NewLine,
            infra.Mermaid,
            changes,
            Keep(tag, infra))
        {
            Declared = declared,
        };
    }

    /// <summary>On an account only the stack knows what is there. Without it, everything would count as new.</summary>
    private async Task<(string Text, bool Changes)> DiffAsync(InfraPlan infra, CancellationToken cancellation)
    {
        if (context.Settings.Cloud != CloudKind.Aws) return (infra.RenderDiff(), !infra.Diff.IsEmpty);

        var update = new StackUpdate(context, new Progress<StageProgress>());
        var (outcome, changes) = await update.PreviewAsync(cancellation);
        var lines = changes.Select(change => $"  {change.Change} {change.Type} {change.Name}\n");
        return ($"{outcome.Summary}\n{string.Concat(lines)}", changes.Count > 0);
    }

    private async Task<StageException?> RefusalOfGuardsAsync(QuorumSettings kept, CancellationToken cancellation)
    {
        // On an account the guards are part of the stack's preview, which has passed.
        if (kept.Cloud != CloudKind.Local) return null;
        try
        {
            var stage = context.Provisioning(new SlotGuard(context).RequireAsync);
            await stage.PreviewAsync(kept, new Progress<StageProgress>(), cancellation);
            return null;
        }
        catch (StageException refusal)
        {
            return refusal;
        }
    }

    private async Task<InfraPlan> PricedAsync(InfraPlan infra, string? whyNotAsk, CancellationToken cancellation)
    {
        var prices = await Prices.ForAsync(context.Settings, context.Clock, infra.Products, cancellation, whyNotAsk);
        return infra with { Prices = prices };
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

    private KeptPlan Keep(string tag, InfraPlan infra) =>
        new(tag, JsonElement.Parse(infra.Json), _declarations.Hashes) { Values = _declarations.Values };

    private string Warned(string image)
    {
        var warnings = _image.Source.Warnings.Concat(_image.Kibana?.Source.Warnings ?? []);
        return image + string.Concat(warnings.Select(warning => $"\n  warning: {warning}"));
    }

    private async Task<string?> WhyNoAccountAsync(CancellationToken cancellation)
    {
        if (context.Settings.Cloud != CloudKind.Aws) return null;

        var facts = await VerifyReader.ReadCallerAsync(context.Aws, context.Settings, cancellation);
        return facts.Caller.Value is null ? facts.Caller.Error : null;
    }
}
