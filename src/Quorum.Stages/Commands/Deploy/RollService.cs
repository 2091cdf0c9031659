using System.Runtime.CompilerServices;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Images;
using Quorum.Registry;
using Quorum.Roll;
using Quorum.Rollout;
using Quorum.Secrets;
using Quorum.Verification;

namespace Quorum.Pipeline;

/// <summary>The fourth stage.</summary>
internal sealed record RollServiceCommand : Command
{
    public override Effect Effect => Effect.ChangesCluster;

    public override Task<StageOutcome> PreviewAsync(CommandRun run) =>
        RollService.PreviewAsync(run.Context, BuildImage.Of(run), run.Cancellation);

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        var (infra, image) = (run.Values.From<ProvisionedInfra>(nameof(ProvisionInfra)), run.Values.From<PushedImage>(nameof(PushToEcr)));
        return run.Keep(await new RollService(run.Context, infra.Cluster, image).RunAsync(run.Progress, run.Cancellation));
    }
}

/// <summary>Brings the cluster to the image and the declared slots, under a write proof. Run again it goes on where it was.</summary>
public sealed class RollService(StageContext context, ProvisionedCluster cluster, PushedImage image)
{
    private readonly UpgradeSnapshot _snapshot = new(context, cluster);

    public async Task<StageRun<RolledCluster>> RunAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var declarations = new ClusterDeclarations(context);
        await using var change = await context.BeginChangeAsync(progress, cancellation);
        await context.Upgrade.RequireAsync(cancellation);
        var conditions = await RequireConditionsAsync(progress, cancellation);
        await cluster.Status.RequireOwnDataAsync(cancellation);
        var away = await cluster.WhyAwayAsync(cancellation);
        if (away is not null) progress.Report(new("cluster", $"does not answer: {away}"));
        // Before the roll, because a new version of the pipeline may need new rights; after it, when there was no cluster to make users in.
        var users = away is null ? await EnsureUsersBeforeTheRollAsync(progress, cancellation) : null;
        if (away is null) await declarations.RequireAsync(cluster, cancellation);
        var data = await context.Upgrade.RequireDataAsync(cluster, ClusterUse.Deploy, cancellation);
        var snapshot = await _snapshot.TakeAsync(progress, cancellation);
        var goal = await cluster.Site.GoalAsync(image, context.Settings.ElasticsearchVersion, register: true, cancellation);
        var shape = new ShapeChange(context, cluster).To(goal);
        var rolled = await new ProvedRoll(context, cluster).ReshapeAsync(
            nameof(RollService), shape, NewInstancesAsync(progress, cancellation), progress, cancellation);
        users ??= await EnsureUsersAsync(progress, cancellation);
        var outcome = rolled.Outcome.With([conditions, .. snapshot, await _snapshot.SetUpAsync(progress, cancellation)]);
        if (data is not null) outcome = outcome.With("Data before the upgrade", data);
        if (users is not null) outcome = outcome.With("Users", users);
        outcome = await AfterTheRollAsync(declarations.ApplyAsync(cluster, outcome, progress, cancellation));
        var after = LeavingSlots.AreIn(cluster.Infra)
            ? await new LeavingSlots(context).RemoveAsync(cluster, progress, cancellation)
            : cluster;
        if (after.Kibana is { } kibana && image.Kibana is { } its)
            outcome = outcome.WithKibana(
                await AfterTheRollAsync(kibana.DeployAsync(KibanaTask.Of(its.ByDigest, context.Settings), progress, cancellation)));
        string[] next = [await after.Site.OnOldInstancesAsync(cancellation), LeavingSlots.HowToDeleteVolumes(after.Infra) ?? ""];
        return new(outcome with { Next = [.. outcome.Next, .. next.Where(line => line.Length > 0)] }, rolled.Value with { After = after });

        async Task<StageOutcome> AfterTheRollAsync(Task<StageOutcome> step)
        {
            try
            {
                return await step;
            }
            catch (Exception failure) when (failure is StageException or ElasticsearchException)
            {
                throw new AfterRollException(failure) { Evidence = rolled.Value };
            }
        }
    }

    public static async Task<StageOutcome> PreviewAsync(StageContext context, BuildImage build, CancellationToken cancellation)
    {
        var declarations = new ClusterDeclarations(context);
        if (await LocalUp.IsNeededAsync(context, cancellation))
            return StageOutcome.Planned(nameof(RollService), $"would roll what does not run its revision: {LocalUp.NotRunning}");
        var (text, rolls, cluster, refusal) = await RollPreview.MakeAsync(context, build, cancellation);
        if (refusal is not null) throw refusal;
        if (cluster is not null) await context.Upgrade.RequireDataAsync(cluster, ClusterUse.Smoke, cancellation);
        var (declared, changes) = await declarations.PlanAsync(cluster, cancellation);
        if (declared.Length > 0) text = $"{text.TrimEnd()}\ncluster/:\n{declared}";
        var kibana = await ClusterKibana.PlanAsync(context, cluster, build, cancellation);
        if (kibana is not null) text = $"{text.TrimEnd()}\nKibana: {kibana}";
        return rolls || changes || kibana is not null
            ? StageOutcome.Planned(nameof(RollService), text.TrimEnd())
            : StageOutcome.Unchanged(nameof(RollService), text.TrimEnd());
    }

    /// <summary>Moves the groups to their instance types. Only a slot that is on its larger instance can be given the memory.</summary>
    private async IAsyncEnumerable<Goal> NewInstancesAsync(
        IProgress<StageProgress> progress, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var types = new NewInstanceTypes(context, cluster);
        foreach (var group in await types.FindAsync(cancellation))
        {
            progress.Report(new("reshape", NewInstanceTypes.Describe(group)));
            yield return await types.GoalAsync(group, cancellation);
            yield return await cluster.Site.GoalAsync(image, context.Settings.ElasticsearchVersion, register: true, cancellation);
        }
    }

    /// <summary>What the slots' tasks need, checked with the task execution role's own rights before a slot is touched.</summary>
    private async Task<KeyValuePair<string, string>> RequireConditionsAsync(
        IProgress<StageProgress> progress,
        CancellationToken cancellation)
    {
        var skipped = RollPolicies.For(context.Settings).SkipRules;
        if (cluster.ThroughSsm && !skipped.Contains("bastion"))
            await cluster.Connections.Bastion.AwaitAsync(!await cluster.HasFormedAsync(cancellation), progress, cancellation);
        using var downloads = new HttpClient(new SocketsHttpHandler());
        var reader = new VerifyReader(context.Aws, context.Settings, cluster.Infra, downloads, context.Clock);
        var facts = await reader.ReadForARollAsync(image.ByDigest, cancellation);
        return Preflight.Require(facts, Preflight.BeforeTheRoll, skipped, progress);
    }

    /// <summary>Users that can be checked prove that the security index is there. So only a failure costs a question about it.</summary>
    private async Task<string?> EnsureUsersBeforeTheRollAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        string? users;
        try
        {
            users = await EnsureUsersAsync(progress, cancellation);
        }
        catch (Exception failure) when (failure is StageException or ElasticsearchException)
        {
            await cluster.Status.RequireSecurityIndexAsync(cancellation);
            throw;
        }

        if (users is null) await cluster.Status.RequireSecurityIndexAsync(cancellation);
        return users;
    }

    /// <returns>What it changed of roles and users; null where none can be made: no security, or no cluster yet.</returns>
    private async Task<string?> EnsureUsersAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        if (!await cluster.HasFormedAsync(cancellation)) return null;
        var nodes = await cluster.NodesAsync(cancellation);
        try
        {
            var users = cluster.Secrets.Users(login => cluster.Connect(login, nodes));
            if (await users.EnsureAsync(cancellation) is not { } changed) return null;
            if (changed.Count > 0) cluster.ForgetLogins();
            var text = changed.Count == 0 ? "as they should be" : $"made {string.Join(", ", changed)}";
            progress.Report(new("users", text));
            return text;
        }
        catch (ElasticsearchException away) when (away.IsTemporary)
        {
            // What to do with a cluster that does not answer is the roll's decision; the users' turn comes after it.
            progress.Report(new("users", "later", Detail: away.Message));
            return null;
        }
    }
}
