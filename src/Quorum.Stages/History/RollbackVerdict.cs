using Quorum.Cluster.Deployments;
using Quorum.Foundation;
using Quorum.Infra;

namespace Quorum.History;

/// <summary>What was read about a rollback that is in effect, and about the checkout. A manifest is null when it is not known.</summary>
/// <param name="Content">The hash of what the checkout would bring to the nodes.</param>
internal sealed record RollbackFacts(Deployed Deployed, string Content, Manifest Wanted)
{
    public Manifest? Rejected { get; init; }

    /// <summary>What the nodes had before the rejected deployment.</summary>
    public Manifest? Before { get; init; }

    public Manifest? Running { get; init; }

    /// <summary>The versions of the secure settings that the rollback took off the nodes.</summary>
    public IReadOnlyDictionary<string, long> RejectedSecrets { get; init; } = new Dictionary<string, long>();

    public IReadOnlyDictionary<string, long> StoredSecrets { get; init; } = new Dictionary<string, long>();
}

/// <summary>Says what a rollback that is in effect means for a checkout. It reads nothing.</summary>
/// <param name="Holds">The checkout has reverted or corrected none of the rejected changes.</param>
/// <param name="Returning">The rejected changes that the checkout still has.</param>
/// <param name="New">The checkout's other changes to the nodes.</param>
internal sealed record RollbackVerdict(bool Holds, IReadOnlyList<string> Returning, IReadOnlyList<string> New)
{
    /// <summary>With this name, <c>--allow</c> ends a rollback.</summary>
    public const string ConsentName = "rolled-back";

    public const int ChangesNamed = 10;

    /// <summary>The warning of a run that deploys in spite of the rollback. It is null if no rejected change returns.</summary>
    public string? Warning =>
        Returning is [] ? null : $"this deployment brings back what was rolled back: {Words.List(Returning, ChangesNamed)}";

    public static RollbackVerdict Of(RollbackFacts facts)
    {
        var (deployed, content, wanted) = facts;
        var (bad, good) = (deployed.Rejected!, deployed.BeforeRejected ?? deployed.Nodes);

        // Without both manifests, only an exact revert can be told from a comment or an update of Quorum.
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

        // A secure setting, a release or a comment ends a rollback only if nothing else was rejected.
        if (facts.RejectedSecrets.Count > 0) return verdict with { Holds = secrets.Count == facts.RejectedSecrets.Count };
        if (bad.Release == good?.Release) return verdict with { Holds = content == bad.Content };
        return bad.Release == QuorumRelease.Own
            ? verdict with { Returning = [$"the update to Quorum {bad.Release}"] }
            : verdict with { Holds = false };
    }

    /// <returns>Null unless the checkout wants a new change, which cannot be deployed without the rejected ones.</returns>
    public HeldBackException? Refusal(Deployed deployed, Advice overruling)
    {
        if (!Holds || New is []) return null;

        var lines = Returning.Select(change => $"\n  rejected: {change}").Concat(New.Select(change => $"\n  new: {change}"));
        return new(
            $"This checkout was not deployed, because {deployed.StandingRollback}. "
                + $"Its new changes to the nodes would bring the rejected ones back:{string.Concat(lines)}",
            $"revert or correct a rejected change, then {Advice.Again}\nto deploy all of them: {overruling}");
    }

    private static bool CanBeRolledBack(Difference change) => change.Item.Kind != ItemKind.Shape;

    private static List<string> Lines(IEnumerable<Difference> changes) => [.. changes.Select(change => $"{change}")];
}
