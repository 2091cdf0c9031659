using Quorum.Cluster.Deployments;
using Quorum.Foundation;
using Quorum.Infra;

namespace Quorum.History;

/// <summary>
/// The data needed to decide whether an earlier rollback blocks the deployment of a checkout. A null property means that the value is
/// unknown.
/// </summary>
/// <param name="Content">A hash of the checkout's image tag and node settings.</param>
internal sealed record RollbackFacts(Deployed Deployed, string Content, Manifest Wanted)
{
    public Manifest? Rejected { get; init; }

    /// <summary>The nodes' settings and file hashes before the deployment that was rolled back.</summary>
    public Manifest? Before { get; init; }

    public Manifest? Running { get; init; }

    /// <summary>The versions of the secure settings that the rollback removed from the nodes.</summary>
    public IReadOnlyDictionary<string, long> RejectedSecrets { get; init; } = new Dictionary<string, long>();

    public IReadOnlyDictionary<string, long> StoredSecrets { get; init; } = new Dictionary<string, long>();
}

/// <summary>Decides whether a rollback blocks the deployment of a checkout. Performs no I/O.</summary>
/// <param name="Holds">Whether the rollback still blocks changes to the nodes. It does while the checkout contains all of the rolled-back
/// changes unmodified.</param>
/// <param name="Returning">The rolled-back changes that the checkout still contains.</param>
/// <param name="New">The checkout's other changes to the nodes.</param>
internal sealed record RollbackVerdict(bool Holds, IReadOnlyList<string> Returning, IReadOnlyList<string> New)
{
    /// <summary>The value of <c>--allow</c> that overrides a rollback.</summary>
    public const string ConsentName = "rolled-back";

    public const int ChangesNamed = 10;

    /// <summary>The warning for a run that deploys despite the rollback. Null if the run reapplies no rolled-back change.</summary>
    public string? Warning =>
        Returning is [] ? null : $"this deployment reapplies changes that were rolled back: {Words.List(Returning, ChangesNamed)}";

    public static RollbackVerdict Of(RollbackFacts facts)
    {
        var (deployed, content, wanted) = facts;
        var (bad, good) = (deployed.Rejected!, deployed.BeforeRejected ?? deployed.Nodes);

        // Without the configurations from before and after the bad deployment, Quorum cannot tell whether the checkout fixes the bad
        // change. The nodes then stay rolled back until the checkout matches the last good configuration exactly.
        if (facts is not { Rejected: { } rejected, Before: { } before })
        {
            var isReverted = content != bad.Content && (content == good?.Content || facts.Before?.ChangesTo(wanted) is []);
            return new(!isReverted, [], []);
        }

        var changes = before.ChangesTo(rejected).FindAll(CanBeRolledBack);
        var corrected = ThreeWay.Undone(rejected, wanted, [before]).FindAll(CanBeRolledBack);
        var kept = changes.ExceptBy(corrected.Select(change => change.Item), change => change.Item);
        var secrets = Manifest.Empty.ChangesTo(Manifest.OfSecrets(facts.RejectedSecrets.Intersect(facts.StoredSecrets)));
        var others = rejected.ChangesTo(wanted).Where(change => change.To != (facts.Running ?? before)[change.Item]);
        var verdict = new RollbackVerdict(corrected is [], Lines(kept.Concat(secrets)), Lines(others));
        if (changes is not []) return verdict;

        // The rolled-back deployment changed only secure settings, the Quorum release or comments, so the fix must be there too. For
        // example, if a secure setting was rolled back, storing a new value for it unblocks deployments.
        if (facts.RejectedSecrets.Count > 0) return verdict with { Holds = secrets.Count == facts.RejectedSecrets.Count };
        if (bad.Release == good?.Release) return verdict with { Holds = content == bad.Content };
        return bad.Release == QuorumRelease.Own
            ? verdict with { Returning = [$"the update to Quorum {bad.Release}"] }
            : verdict with { Holds = false };
    }

    /// <returns>A refusal if the checkout has new changes that cannot be deployed without the rolled-back changes. Otherwise
    /// null.</returns>
    public HeldBackException? Refusal(Deployed deployed, Advice overruling)
    {
        if (!Holds || New is []) return null;

        var lines = Returning.Select(change => $"\n  rolled back: {change}").Concat(New.Select(change => $"\n  new: {change}"));
        return new(
            $"This checkout was not deployed, because {deployed.StandingRollback}. "
                + $"Deploying the new changes to the nodes would also reapply the rolled-back changes:"
                + $"{string.Concat(lines)}",
            $"in the repository, revert or correct the rolled-back change that is faulty, then {Advice.Again}\n"
                + $"to deploy both the new and the rolled-back changes: {overruling}");
    }

    private static bool CanBeRolledBack(Difference change) => change.Item.Kind != ItemKind.Shape;

    private static List<string> Lines(IEnumerable<Difference> changes) => [.. changes.Select(change => $"{change}")];
}
