using Amazon.ECR.Model;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Registry;
using Quorum.Roll;
using Quorum.Secrets;
using Quorum.Verification;

namespace Quorum.Pipeline;

/// <summary>Rolls the cluster to the image, under a write proof. Run again it goes on where it was.</summary>
public sealed class RollService(StageContext context, ProvisionedCluster cluster, PushedImage image)
{
    /// <summary>Stands for a digest that is known only after the push; a roll's order does not depend on it.</summary>
    private const string UnknownDigest = "sha256:0000000000000000000000000000000000000000000000000000000000000000";

    private readonly UpgradeSnapshot _snapshot = new(context, cluster);

    public async Task<StageRun<RolledCluster>> RunAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var declarations = new ClusterDeclarations(context);
        await context.Upgrade.RequireAsync(cancellation);
        var conditions = await RequireConditionsAsync(progress, cancellation);
        var away = await cluster.WhyAwayAsync(cancellation);
        if (away is not null) progress.Report(new("cluster", $"does not answer: {away}"));
        // Before the roll, because a new version of the pipeline may need new rights; after it, when there was no cluster to make users in.
        var users = away is null ? await EnsureUsersAsync(progress, cancellation) : null;
        if (away is null) await declarations.RequireAsync(cluster, cancellation);
        var data = await context.Upgrade.RequireDataAsync(cluster, ClusterUse.Deploy, cancellation);
        var snapshot = await _snapshot.TakeAsync(progress, cancellation);
        var goal = await cluster.Site.GoalAsync(image, context.Settings.ElasticsearchVersion, register: true, cancellation);
        var policy = RollPolicies.For(context.Settings);
        var rolled = await new ProvedRoll(context, cluster).RunAsync(nameof(RollService), goal, policy, progress, cancellation);
        users ??= await EnsureUsersAsync(progress, cancellation);
        var outcome = rolled.Outcome.With([conditions, .. snapshot, await _snapshot.SetUpAsync(progress, cancellation)]);
        if (data is not null) outcome = outcome.With("Data before the upgrade", data);
        if (users is not null) outcome = outcome.With("Users", users);
        outcome = await declarations.ApplyAsync(cluster, outcome, progress, cancellation);
        var old = await cluster.Site.OnOldInstancesAsync(cancellation);
        return rolled with { Outcome = old.Length == 0 ? outcome : outcome with { Next = [old] } };
    }

    public static async Task<StageOutcome> PreviewAsync(StageContext context, BuildImage build, CancellationToken cancellation)
    {
        var declarations = new ClusterDeclarations(context);
        if (await LocalUp.IsNeededAsync(context, cancellation))
            return StageOutcome.Planned(nameof(RollService), $"would roll what does not run its revision: {LocalUp.NotRunning}");
        var (text, rolls, cluster) = await ForecastAsync(context, build, cancellation);
        if (cluster is not null) await context.Upgrade.RequireDataAsync(cluster, ClusterUse.Smoke, cancellation);
        var (declared, changes) = await declarations.PlanAsync(cluster, cancellation);
        if (declared.Length > 0) text = $"{text.TrimEnd()}\ncluster/:\n{declared}";
        return rolls || changes
            ? StageOutcome.Planned(nameof(RollService), text.TrimEnd())
            : StageOutcome.Unchanged(nameof(RollService), text.TrimEnd());
    }

    /// <summary>The order of the roll with its reasons, or why it cannot be told yet. Reads only.</summary>
    internal static async Task<(string Text, bool Rolls, ProvisionedCluster? Cluster)> ForecastAsync(
        StageContext context, BuildImage build, CancellationToken cancellation)
    {
        var (tag, digest) = await build.LookAsync(cancellation);
        var image = new PushedImage(await RepositoryUriAsync(context, cancellation), tag, digest ?? UnknownDigest);
        ProvisionedCluster? cluster = null;
        try
        {
            cluster = await context.ReadClusterAsync(cancellation);
            // ProvisionInfra comes first: the roll will not meet the slots that it removes.
            var wanted = context.Settings.Infra.Slots.Select(slot => slot.Name).ToList();
            var slots = cluster.Infra.Slots.Where(slot => wanted.Contains(slot.Name)).ToList();
            var added = string.Join(", ", wanted.Except(slots.Select(slot => slot.Name)));
            var starts = added.Length > 0 ? $"new slots to start: {added}\n" : "";
            if (slots.Count == 0) return (starts, true, cluster);
            var staying = new ProvisionedCluster(context, cluster.Infra with { Slots = slots });
            var goal = await staying.Site.GoalAsync(image, context.Settings.ElasticsearchVersion, register: false, cancellation);
            // A plan only looks, and whoever may do no more than that can make one.
            var plan = await staying.PlanAsync(goal, ClusterUse.Smoke, cancellation);
            var left = await staying.Site.OnOldInstancesAsync(cancellation);
            return ($"{starts}{plan}{(left.Length > 0 ? left + "\n" : "")}", added.Length > 0 || !plan.NothingToDo, cluster);
        }
        catch (StageException unknown)
        {
            return ($"cannot be told yet: {unknown.Message}{Environment.NewLine}", true, cluster);
        }
    }

    private static async Task<string> RepositoryUriAsync(StageContext context, CancellationToken cancellation)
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

    /// <summary>What the slots' tasks need, checked with the task execution role's own rights before a slot is touched.</summary>
    private async Task<KeyValuePair<string, string>> RequireConditionsAsync(
        IProgress<StageProgress> progress,
        CancellationToken cancellation)
    {
        var skipped = RollPolicies.For(context.Settings).SkipRules;
        if (cluster.ThroughSsm && !skipped.Contains("bastion"))
            await cluster.Bastion.AwaitAsync(!await cluster.HasFormedAsync(cancellation), progress, cancellation);
        using var downloads = new HttpClient(new SocketsHttpHandler());
        var reader = new VerifyReader(context.Aws, context.Settings, cluster.Infra, downloads, context.Clock);
        var facts = await reader.ReadForARollAsync(image.ByDigest, cancellation);
        return Preflight.Require(facts, Preflight.BeforeTheRoll, skipped, progress);
    }

    /// <returns>What it changed of roles and users; null where none can be made: no security, or no cluster yet.</returns>
    private async Task<string?> EnsureUsersAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        if (!await cluster.HasFormedAsync(cancellation)) return null;
        var (store, names) = (cluster.Secrets, cluster.SecretNames);
        var nodes = await cluster.NodesAsync(cancellation);
        try
        {
            var users = new ClusterUsers(store, names, new LoginReader(store, names), login => cluster.Connect(login, nodes));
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
