using Quorum.Cluster.Deployments;
using Quorum.Foundation;
using Quorum.Infra;

namespace Quorum.History;

/// <summary>
/// The data needed to decide whether deploying a checkout would reapply changes that were rolled back. A null property is unknown.
/// </summary>
/// <param name="Content">A hash of the checkout's image tag and node settings, for comparison with the hashes of past deployments.</param>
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

/// <summary>
/// Decides whether Deploy may update the nodes after a rollback, so that the faulty change is not deployed again. Performs no I/O.
/// </summary>
/// <param name="Holds">True if updates are blocked. Reverting or correcting any one of the rolled-back changes in the checkout lifts the
/// block.</param>
/// <param name="Returning">The rolled-back changes that are still in the checkout, and would therefore return to the nodes.</param>
/// <param name="New">The checkout's other changes to the nodes.</param>
internal sealed record RollbackVerdict(bool Holds, IReadOnlyList<string> Returning, IReadOnlyList<string> New)
{
    /// <summary>The value of <c>--allow</c> that lets Deploy reapply changes that were rolled back.</summary>
    public const string ConsentName = "rolled-back";

    public const int ChangesNamed = 10;

    /// <summary>
    /// A warning that lists the previously rolled-back changes that this deployment applies again. Null if there are none.
    /// </summary>
    public string? Warning =>
        Returning is [] ? null : $"this deployment reapplies changes that were rolled back: {Words.List(Returning, ChangesNamed)}";

    public static RollbackVerdict Of(RollbackFacts facts)
    {
        var (deployed, content, wanted) = facts;
        var (bad, good) = (deployed.Rejected!, deployed.BeforeRejected ?? deployed.Nodes);

        // The individual changes of the rolled-back deployment are unknown, so Quorum cannot recognise a partial fix. Accept only a
        // complete revert, which can be recognised by the hash of the last good configuration.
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

        // The rolled-back deployment changed no ordinary setting, so look for another sign that the fault is fixed: a new value for a
        // secure setting, a different image, or a different Quorum release.
        if (facts.RejectedSecrets.Count > 0) return verdict with { Holds = secrets.Count == facts.RejectedSecrets.Count };
        if (bad.Release == good?.Release) return verdict with { Holds = content == bad.Content };
        return bad.Release == QuorumRelease.Own
            ? verdict with { Returning = [$"the update to Quorum {bad.Release}"] }
            : verdict with { Holds = false };
    }

    /// <summary>
    /// Returns an error if the checkout has new changes to the nodes while it still contains the rolled-back changes, and null otherwise.
    /// The nodes get their configuration as a whole, so deploying the new changes would bring back the fault.
    /// </summary>
    public HeldBackException? Refusal(Deployed deployed, Advice overruling)
    {
        if (!Holds || New is []) return null;

        var lines = Returning.Select(change => $"\n  rolled back: {change}").Concat(New.Select(change => $"\n  new: {change}"));
        return new(
            $"This checkout was not deployed, because {deployed.StandingRollback}. "
                + $"The checkout still contains the rolled-back changes, so they would reach the nodes together with your new changes:"
                + $"{string.Concat(lines)}",
            $"in the repository, revert or correct the rolled-back change that is faulty, then {Advice.Again}\n"
                + $"to deploy both the new and the rolled-back changes: {overruling}");
    }

    private static bool CanBeRolledBack(Difference change) => change.Item.Kind != ItemKind.Shape;

    private static List<string> Lines(IEnumerable<Difference> changes) => [.. changes.Select(change => $"{change}")];
}
