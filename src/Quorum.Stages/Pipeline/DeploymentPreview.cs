using System.Text.Json;
using System.Text.Json.Serialization;
using Amazon.ECR.Model;
using Quorum.Foundation;
using Quorum.Images;
using Quorum.Local;
using Quorum.Provisioning;
using Quorum.Provisioning.Plan;
using Quorum.Registry;
using Quorum.Roll;
using Quorum.Secrets;
using Quorum.Settings;
using Quorum.Verification;

namespace Quorum.Pipeline;

/// <param name="Roll">The roll's order with reasons; says why when it cannot be told yet.</param>
/// <param name="Mermaid">Picture of the topology; also in <c>artifacts/topology.mmd</c>.</param>
/// <param name="Kept">For a later plan to be compared with.</param>
public sealed record DeploymentPlan(string Image, string Infra, string Roll, string Mermaid, bool Changes, KeptPlan Kept);

/// <summary>What <c>artifacts/plan.json</c> keeps of a plan.</summary>
/// <param name="Tag">Of the image: what is in it.</param>
/// <param name="Graph">The resources.</param>
public sealed record KeptPlan(string Tag, JsonElement Graph);

[JsonSerializable(typeof(KeptPlan))]
public sealed partial class PlanJson : JsonSerializerContext;

/// <summary>
/// What a deployment would do, stage by stage, for <c>Plan</c> and <c>--dry-run</c>. Reads only, and does not start the embedded AWS.
/// </summary>
public sealed class DeploymentPreview(StageContext context)
{
    private const string NotRunning = "the embedded AWS does not run, so it cannot be asked what is there";

    /// <summary>Stands for a digest that is known only after the push; a roll's order does not depend on it.</summary>
    private const string UnknownDigest = "sha256:0000000000000000000000000000000000000000000000000000000000000000";

    private ProvisionedCluster? _cluster;
    private (string Tag, string? Digest)? _content;
    private bool? _down;

    private BuildImage Build => field ??= new(context);

    public async Task<StageOutcome> BuildImageAsync(CancellationToken cancellation)
    {
        context.Upgrade.RequireVersion();
        var found = Build.Source.Facts;
        if (await IsDownAsync(cancellation))
            return StageOutcome.Planned(nameof(BuildImage), $"would build, unless the registry has this content: {NotRunning}").With(found);
        var upgrade = await context.Upgrade.RequireAsync(cancellation);
        var (tag, digest) = await ContentAsync(cancellation);
        var outcome = digest is null
            ? StageOutcome.Planned(nameof(BuildImage), $"would build {context.Settings.RepositoryName}:{tag}", ("tag", tag))
            : StageOutcome.Unchanged(nameof(BuildImage), "the registry has this content", ("tag", tag), ("digest", digest));
        return outcome.With([upgrade, .. found]);
    }

    public async Task<StageOutcome> PushToEcrAsync(CancellationToken cancellation)
    {
        if (await IsDownAsync(cancellation))
            return StageOutcome.Planned(nameof(PushToEcr), $"would push what BuildImage builds: {NotRunning}");
        var (tag, digest) = await ContentAsync(cancellation);
        return digest is null
            ? StageOutcome.Planned(nameof(PushToEcr), $"would push {context.Settings.RepositoryName}:{tag}", ("tag", tag))
            : StageOutcome.Unchanged(nameof(PushToEcr), "the registry has this image", ("tag", tag), ("digest", digest));
    }

    public async Task<StageRun<IReadOnlyList<InfraChange>>> ProvisionInfraAsync(
        IProgress<StageProgress> progress,
        CancellationToken cancellation)
    {
        await context.RequireAccountOnAwsAsync(progress, cancellation);
        var stage = new ProvisionStage(context.Clock, check: await IsDownAsync(cancellation) ? null : new SlotGuard(context).RequireAsync);
        var changes = await stage.PreviewAsync(context.Settings, context.InfraOptions, progress, cancellation);
        var kinds = string.Join(", ", changes.GroupBy(change => change.Change).Select(group => $"{group.Key} {group.Count()}"));
        var outcome = changes.Count == 0
            ? StageOutcome.Unchanged(ProvisionStage.Name, "nothing to change")
            : StageOutcome.Planned(ProvisionStage.Name, $"would {kinds} of the resources");
        return new(outcome, changes);
    }

    public async Task<StageOutcome> RollServiceAsync(CancellationToken cancellation)
    {
        if (await IsDownAsync(cancellation))
            return StageOutcome.Planned(nameof(RollService), $"would roll what does not run its revision: {NotRunning}");
        var (text, rolls) = await RollAsync(cancellation);
        if (_cluster is not null) await context.Upgrade.RequireDataAsync(_cluster, ClusterUse.Smoke, cancellation);
        return rolls
            ? StageOutcome.Planned(nameof(RollService), text.TrimEnd())
            : StageOutcome.Unchanged(nameof(RollService), text.TrimEnd());
    }

    /// <summary>What a deployment would do to the cluster that is there.</summary>
    public async Task<DeploymentPlan> PlanAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var infra = await InfraPlan.MakeAsync(context.Settings, context.InfraOptions, cancellation);
        if (await WhyNoAccountAsync(cancellation) is { } why)
        {
            var content = await TagAsync(cancellation);
            var roll = $"cannot be told: {why}{Environment.NewLine}";
            return new(Warned(Name(content)), infra.Render(infra.RenderDiff()), roll, infra.Mermaid, Changes: true, Keep(content, infra));
        }

        var diff = infra.RenderDiff();
        var changes = !infra.Diff.IsEmpty;
        if (context.Settings.Cloud == CloudKind.Aws)
        {
            // The stack knows what is there; without it everything would count as new.
            var (outcome, found) = await ProvisionInfraAsync(progress, cancellation);
            diff = $"{outcome.Summary}\n{string.Concat(found.Select(change => $"  {change.Change} {change.Type} {change.Name}\n"))}";
            changes = found.Count > 0;
        }

        var (tag, digest) = await ContentAsync(cancellation);
        var image = digest is null ? $"build and push {Name(tag)}" : $"nothing to build or push: {Name(tag)} is in the registry";
        var (order, rolls) = await RollAsync(cancellation);
        order = await context.Upgrade.ChecklistAsync(_cluster, cancellation) + order;
        return new(Warned(image), infra.Render(diff), order, infra.Mermaid, digest is null || changes || rolls, Keep(tag, infra));
    }

    /// <summary>What this checkout would do other than the one of an earlier plan. Asks no account.</summary>
    public async Task<DeploymentPlan> CompareAsync(KeptPlan since, CancellationToken cancellation)
    {
        var infra = await InfraPlan.MakeAsync(context.Settings, context.InfraOptions, cancellation, since.Graph.GetRawText());
        var tag = await TagAsync(cancellation);
        var same = tag == since.Tag;
        return new(
            Warned(same ? "the same as before" : $"another one: {Name(tag)}"),
            infra.RenderDiff(),
            same ? $"none for the image{Environment.NewLine}" : $"every slot, for the image{Environment.NewLine}",
            infra.Mermaid,
            !same || !infra.Diff.IsEmpty,
            Keep(tag, infra));
    }

    private static KeptPlan Keep(string tag, InfraPlan infra) => new(tag, JsonElement.Parse(infra.Json));

    private string Warned(string image) => image + string.Concat(Build.Source.Warnings.Select(warning => $"\n  warning: {warning}"));

    private string Name(string tag) => $"{context.Settings.RepositoryName}:{tag}";

    private Task<string> TagAsync(CancellationToken cancellation) => Build.TagAsync(cancellation);

    // Before there are credentials, a plan still tells resources and cost.
    private async Task<string?> WhyNoAccountAsync(CancellationToken cancellation)
    {
        if (context.Settings.Cloud != CloudKind.Aws) return null;
        var caller = (await VerifyReader.ReadCallerAsync(context.Aws, context.Settings, cancellation)).Caller;
        return caller.Value is null ? caller.Error : null;
    }

    /// <summary>True when the embedded AWS is meant and would have to be started: none runs, or an outdated one.</summary>
    public async Task<bool> IsDownAsync(CancellationToken cancellation)
    {
        var process = new LocalCloudProcess(context.Settings, context.Clock);
        return _down ??= context.Settings.Cloud == CloudKind.Local
            && (await process.FindAsync(cancellation) is not { } running || process.IsOutdated(running));
    }

    // Three stages ask for it.
    private async Task<(string Tag, string? Digest)> ContentAsync(CancellationToken cancellation) =>
        _content ??= await Build.LookAsync(cancellation);

    private async Task<(string Text, bool Rolls)> RollAsync(CancellationToken cancellation)
    {
        var (tag, digest) = await ContentAsync(cancellation);
        var image = new PushedImage(await RepositoryUriAsync(cancellation), tag, digest ?? UnknownDigest);
        try
        {
            var cluster = _cluster ??= await context.ReadClusterAsync(cancellation);
            var goal = await cluster.Site.GoalAsync(image, context.Settings.ElasticsearchVersion, register: false, cancellation);
            // A plan only looks, and whoever may do no more than that can make one.
            var plan = await cluster.PlanAsync(goal, ClusterUse.Smoke, cancellation);
            var left = await cluster.Site.OnOldInstancesAsync(cancellation);
            return ($"{plan}{(left.Length > 0 ? left + "\n" : "")}", !plan.NothingToDo);
        }
        catch (StageException unknown)
        {
            return ($"cannot be told yet: {unknown.Message}{Environment.NewLine}", true);
        }
    }

    private async Task<string> RepositoryUriAsync(CancellationToken cancellation)
    {
        var name = context.Settings.RepositoryName;
        try
        {
            var answer = await context.Aws.Ecr.DescribeRepositoriesAsync(
                new DescribeRepositoriesRequest { RepositoryNames = [name] },
                cancellation);
            return answer.Repositories[0].RepositoryUri;
        }
        catch (RepositoryNotFoundException)
        {
            return name;
        }
    }
}
