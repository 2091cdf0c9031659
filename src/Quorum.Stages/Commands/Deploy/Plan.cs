using System.Text.Json;
using System.Text.Json.Serialization;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Pricing;
using Quorum.Provisioning;
using Quorum.Provisioning.Plan;
using Quorum.Reporting;
using Quorum.Settings;
using Quorum.Verification;
using Serilog;

namespace Quorum.Pipeline;

/// <summary>Prints what Deploy would do, keeps it in <c>artifacts/</c>, and adds it to the job summary in Actions.</summary>
internal sealed record PlanCommand(string Root, string? Since) : View
{
    public override void Check() => EarlierResult.OfPlan(Root, Since);

    protected override async Task ShowAsync(CommandRun run)
    {
        var plan = await new Plan(run.Context).RunAsync(Since, run.Cancellation);
        (string, string Text)[] parts = [("Image", plan.Image), ("Infrastructure", plan.Infra), ("Roll", plan.Roll)];
        (string, string Text)[] extras = [("cluster/", plan.Declared), ("Kibana", plan.Kibana is null ? "" : $"{plan.Kibana}\n")];
        foreach (var (title, text) in parts.Concat(extras.Where(part => part.Text.Length > 0)))
            Console.WriteLine($"{title}\n{new string('─', title.Length)}\n{text}");
        var refusal = plan.Refusal is null ? "" : $"Deploy would say: {plan.Refusal}\n\n";
        Console.Write(refusal);
        run.Context.Artifacts.WriteJson("plan.json", plan.Kept, PlanJson.Default.KeptPlan);
        Log.Information(
            "{Verdict}; topology as Mermaid in {Picture}",
            plan.Refusal is not null ? "Deploy would be refused"
                : plan.Changes ? "Deploy would change something"
                : "Deploy would change nothing",
            Path.GetRelativePath(Root, run.Context.Artifacts.WriteText("topology.mmd", plan.Mermaid)));
        if (new GitHubActions(Environment.GetEnvironmentVariable, Console.Out, Redaction.Shared) is { IsActive: true } github)
            github.AppendSummary(
                $"## Plan of {Markdown.Inline(run.Settings.Profile)}\n\nImage: {Markdown.Inline(plan.Image)}\n\n"
                    + $"{Markdown.Block($"{refusal}{plan.Infra}\nRoll: {plan.Roll}")}\n"
                    + (plan.Declared.Length > 0 ? $"cluster/:\n\n{Markdown.Block(plan.Declared)}\n" : "")
                    + (plan.Kibana is null ? "" : $"Kibana: {Markdown.Inline(plan.Kibana)}\n\n")
                    + Markdown.Block(plan.Mermaid, "mermaid"));
    }
}

/// <param name="Roll">The roll's order with reasons; says why when it cannot be told yet.</param>
/// <param name="Mermaid">Picture of the topology; also in <c>artifacts/topology.mmd</c>.</param>
/// <param name="Kept">For a later plan to be compared with.</param>
public sealed record DeploymentPlan(string Image, string Infra, string Roll, string Mermaid, bool Changes, KeptPlan Kept)
{
    /// <summary>Why Deploy would not carry it out; null when nothing stands in the way.</summary>
    public StageException? Refusal { get; init; }

    /// <summary>What the folder <c>cluster/</c> would change; empty without one.</summary>
    public string Declared { get; init; } = "";

    /// <summary>What would happen to Kibana; null when nothing would.</summary>
    internal string? Kibana { get; init; }
}

/// <summary>What <c>artifacts/plan.json</c> keeps of a plan.</summary>
/// <param name="Tag">Of the image: what is in it.</param>
/// <param name="Graph">The resources.</param>
/// <param name="Declared">A hash of each definition in <c>cluster/</c>.</param>
public sealed record KeptPlan(
    string Tag,
    JsonElement Graph,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] Dictionary<string, string>? Declared = null)
{
    /// <summary>The values in <c>cluster/</c>, without those that look like secrets.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Dictionary<string, string>? Values { get; init; }

    /// <summary>Of Kibana's image; null without Kibana.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal string? KibanaTag { get; set; }
}

[JsonSerializable(typeof(KeptPlan))]
public sealed partial class PlanJson : JsonSerializerContext;

/// <summary>Puts the previews of the stages together. Reads only.</summary>
public sealed class Plan(StageContext context)
{
    private readonly BuildImage _build = new(context);
    private readonly ClusterDeclarations _declarations = new(context);

    /// <param name="since">The file of an earlier plan to compare with; null compares with the cluster.</param>
    public async Task<DeploymentPlan> RunAsync(string? since, CancellationToken cancellation)
    {
        var earlier = EarlierResult.OfPlan(context.Settings.Root, since);
        var tag = _build.Kibana is null ? null : await _build.Kibana.TagAsync(cancellation);
        var plan = earlier is null ? await MakeAsync(cancellation) : await CompareAsync(earlier, cancellation);
        if (earlier is not null && earlier.KibanaTag != tag)
            plan = plan with { Kibana = tag is null ? "removed" : earlier.KibanaTag is null ? "added" : "a new task, for another image" };
        return plan with { Changes = plan.Changes || plan.Kibana is not null, Kept = plan.Kept with { KibanaTag = tag } };
    }

    /// <summary>What a deployment would do to the cluster that is there.</summary>
    private async Task<DeploymentPlan> MakeAsync(CancellationToken cancellation)
    {
        var why = await WhyNoAccountAsync(cancellation);
        var present = why is null ? await new ProvisionStage(context.Clock).FindOutputsAsync(context.Settings, cancellation) : null;
        var kept = await new LeavingSlots(context).KeepAsync(present, cancellation);
        var infra = await InfraPlan.MakeAsync(kept, cancellation);
        if (present is not null && kept.Infra.Kept.Leaving.Length > 0) infra = infra with { Billed = await DrainedAsync(present) };
        infra = await PricedAsync(infra, why is null ? null : "no account answers", cancellation);
        if (why is not null)
        {
            var content = await _build.TagAsync(cancellation);
            var (name, roll) = (Warned(_build.Name(content)), $"not known yet: {why}{Environment.NewLine}");
            return new(name, infra.Render(infra.RenderDiff()), roll, infra.Mermaid, Changes: true, Keep(content, infra))
            {
                Declared = (await _declarations.PlanAsync(cluster: null, cancellation)).Text,
            };
        }

        var diff = infra.RenderDiff();
        var changes = !infra.Diff.IsEmpty;
        if (context.Settings.Cloud == CloudKind.Aws)
        {
            // The stack knows what is there; without it everything would count as new.
            var (outcome, found) = await new ProvisionInfra(context).PreviewAsync(new Progress<StageProgress>(), cancellation);
            diff = $"{outcome.Summary}\n{string.Concat(found.Select(change => $"  {change.Change} {change.Type} {change.Name}\n"))}";
            changes = found.Count > 0;
        }

        var (tag, digest) = await _build.LookAsync(cancellation);
        var image = digest is null
            ? $"build and push {_build.Name(tag)}"
            : $"nothing to build or push: {_build.Name(tag)} is in the registry";
        var (order, rolls, cluster, refusal) = await RollPreview.MakeAsync(context, _build, cancellation);
        order = await context.Upgrade.ChecklistAsync(cluster, cancellation) + order;
        var declared = await _declarations.PlanAsync(cluster, cancellation, isNew: present is null, keepsImage: !rolls);
        changes |= declared.Changes;
        return new(Warned(image), infra.Render(diff), order, infra.Mermaid, digest is null || changes || rolls, Keep(tag, infra))
        {
            Declared = declared.Text,
            Kibana = await ClusterKibana.PlanAsync(context, cluster, _build, cancellation),
            // On an account the guards are part of the stack's preview, which has passed.
            Refusal = refusal ?? (kept.Cloud == CloudKind.Local ? await RefusalAsync(infra.Diff, kept.Provision, cancellation) : null),
        };
    }

    private async Task<StageException?> RefusalAsync(GraphDiff diff, ProvisionOptions options, CancellationToken cancellation)
    {
        try
        {
            await LocalProvisioner.GuardAsync(diff, new SlotGuard(context).RequireAsync, options.Allow, cancellation);
            return null;
        }
        catch (StageException refusal)
        {
            return refusal;
        }
    }

    /// <summary>What this checkout would do other than the one of an earlier plan. Asks no account.</summary>
    private async Task<DeploymentPlan> CompareAsync(KeptPlan since, CancellationToken cancellation)
    {
        var infra = await InfraPlan.MakeAsync(context.Settings, cancellation, since.Graph.GetRawText());
        infra = await PricedAsync(infra, "--since asks no account", cancellation);
        var tag = await _build.TagAsync(cancellation);
        var same = tag == since.Tag;
        var declared = _declarations.Since(since.Declared, since.Values);
        return new(
            Warned(same ? "the same as before" : $"another one: {_build.Name(tag)}"),
            infra.RenderComparison(),
            same ? $"none for the image{Environment.NewLine}" : $"every slot, for the image{Environment.NewLine}",
            infra.Mermaid,
            !same || !infra.Diff.IsEmpty || _declarations.DiffersFrom(since.Declared),
            Keep(tag, infra))
        {
            Declared = declared,
        };
    }

    private async Task<InfraPlan> PricedAsync(InfraPlan infra, string? whyNotAsk, CancellationToken cancellation) =>
        infra with { Prices = await Prices.ForAsync(context.Settings, context.Clock, infra.Products, cancellation, whyNotAsk) };

    /// <summary>The graph once the leaving slots are gone.</summary>
    private async Task<ResourceGraph> DrainedAsync(InfraOutputs present)
    {
        var gone = new Released { Slots = [.. present.Slots.Select(slot => slot.Name)], Allow = context.Settings.Provision.Allow };
        var config = SlotKeeping.Keep(context.Settings.Infra, present, gone);
        return ResourceGraph.Parse(await GraphExport.ExportAsync(config, context.Settings.Profile));
    }

    private KeptPlan Keep(string tag, InfraPlan infra) =>
        new(tag, JsonElement.Parse(infra.Json), _declarations.Hashes) { Values = _declarations.Values };

    private string Warned(string image) => image + string.Concat(_build.Source.Warnings.Select(warning => $"\n  warning: {warning}"));

    // Before there are credentials, a plan still tells resources and cost.
    private async Task<string?> WhyNoAccountAsync(CancellationToken cancellation)
    {
        if (context.Settings.Cloud != CloudKind.Aws) return null;
        var caller = (await VerifyReader.ReadCallerAsync(context.Aws, context.Settings, cancellation)).Caller;
        return caller.Value is null ? caller.Error : null;
    }
}
