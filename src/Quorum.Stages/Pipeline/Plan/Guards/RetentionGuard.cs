using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Input.Settings;
using Quorum.Features.Declarations;
using Quorum.Features.Declarations.Deploying;
using Quorum.Features.Declarations.Governing;
using Quorum.Features.History;
using Quorum.Features.Retentions;
using Quorum.Features.Snapshots;
using Quorum.Foundation;

namespace Quorum.Pipeline.Plan.Guards;

/// <summary>
/// Refuses a deployment before its first change if a governing change lacks its consent. Each write is checked again, so a cluster that
/// does not respond now is no reason to refuse.
/// </summary>
internal static class RetentionGuard
{
    public static async Task<Facts?> ReadAsync(GuardedRun run)
    {
        var context = run.Context;
        if (run.RemovalGuard is not { } deployment || context.AreRetentionsChecked) return null;

        // ProvisionInfra applies no file. A later stage must not refuse what the start could not see, because the rest is still deployed.
        var checksFolder = run.Stage != GuardPoint.Provision;
        context.AreRetentionsChecked = checksFolder && run.Stage is not null;

        try
        {
            if (await FindClusterAsync(run) is not { } cluster) return null;

            var former = context.FormerSnapshotPlan ??= cluster.Infra.SnapshotPlan;
            if (await cluster.WhyUnreachableAsync(ClusterUse.Smoke, run.Cancellation) is not null) return null;

            var client = await cluster.ClientAsync(ClusterUse.Smoke, run.Cancellation);
            var wanted = deployment.SkipsTheStack ? cluster.Infra.SnapshotPlan : run.Settings.Infra.Snapshots;
            var ofSnapshots = SnapshotPolicies.ReviewAsync(client, former, wanted, run.Cancellation);
            var ofFolder = checksFolder ? ReviewFolderAsync(run, cluster) : Task.FromResult<List<GoverningChange>>([]);
            var changes = (await Task.WhenAll(ofSnapshots, ofFolder)).SelectMany(found => found);

            var byConsent = changes.ToLookup(change => run.Settings.Consent.AllowsThisRun(change.Name));
            var unapproved = byConsent[false].Where(change => !change.IsHold);
            return new([.. byConsent[true]], [.. unapproved], run.Settings.Consent, IsPlan: run.Stage is null);
        }
        catch (Exception failure) when (failure.IsClusterFailure)
        {
            return null;
        }
    }

    /// <summary>A plan only warns, because it would otherwise block a pull request that is right.</summary>
    public static Problem? Evaluate(Facts facts)
    {
        if (facts.IsPlan)
        {
            var notice = GoverningChange.Refusal("Deploy will ask first", facts.Unapproved, facts.Consent, Advice.Deploy);
            return notice is null ? null : notice with { IsWarning = true };
        }

        var refusal = GoverningChange.Refusal("Deploying is not safe", facts.Unapproved, facts.Consent, Advice.Rerun);
        return refusal is null ? null : Problem.Of(new HeldBackException(refusal.What, refusal.Remedy));
    }

    /// <summary>Warns of the changes in a plan that cannot see the cluster's values and data.</summary>
    public static IEnumerable<Problem> Announce(IEnumerable<GoverningChange> changes, Consent consent) =>
        changes.Select(change => NoticeOf(change, consent));

    public static void PrintApproved(GuardedRun run, Facts facts)
    {
        foreach (var change in facts.Approved)
            run.Context.Say($"With your consent, this deployment {(run.IsPreview ? "would" : "will")} {change}.");
    }

    /// <summary>A policy's name follows from its two versions. That of a template or a setting also depends on the cluster.</summary>
    private static Problem NoticeOf(GoverningChange change, Consent consent)
    {
        const string notice = "Deploy will ask first if this applies to existing data";
        var isPolicy = change.Id.Split('-')[0] is "ilm" or "slm";
        if (!isPolicy) return Problem.Warning($"{notice}: {change}", $"to get the name that --allow needs, run {Advice.Plan}");

        return Problem.Warning(
            $"{notice}: {change.Name}: {change}",
            $"unless the policy was changed by hand, this allows it: {consent.CommandAlsoAllowing([change.Name], Advice.Deploy)}");
    }

    /// <returns>Null if there is no cluster yet. Where other checks have found it, their connections are used again.</returns>
    private static async Task<ProvisionedCluster?> FindClusterAsync(GuardedRun run)
    {
        if (run.Stage is null) return (await run.PreviewRollAsync()).Cluster;
        if (await run.Context.Store.ReadBootstrappedAsync(run.Cancellation) is null) return null;

        return await (run.Stage == GuardPoint.Build ? run.ClusterBeforeTheBuildAsync() : run.Context.FindClusterAsync(run.Cancellation));
    }

    private static async Task<List<GoverningChange>> ReviewFolderAsync(GuardedRun run, ProvisionedCluster cluster)
    {
        // A plan makes the same review for its list of changes, so it is not read twice.
        if (run.Stage is null) return [.. (await run.ReadDeclaredPlanAsync()).Governing];

        var declared = run.Context.Desired.Declared;
        var mayGovern = declared.Any(each => GoverningChanges.MayGovern(each.Id));
        if (!mayGovern && !await run.Declarations.MayHaveChangedAsync(run.Cancellation)) return [];
        if (await DeclarationsReader.ReadAsync(cluster, ClusterUse.Smoke, declared, run.Cancellation) is not { } content) return [];

        var client = await cluster.ClientAsync(ClusterUse.Smoke, run.Cancellation);
        var review = new RetentionReview(client, declared, run.Settings.Consent, run.Cancellation);
        var reviewed = await review.PreviewAsync(ChangeSet.Between(content, declared, ProfileNames.Of(run.Settings)));
        return [.. reviewed.Governing[Ruling.Write]];
    }

    internal sealed record Facts(List<GoverningChange> Approved, List<GoverningChange> Unapproved, Consent Consent, bool IsPlan);
}
