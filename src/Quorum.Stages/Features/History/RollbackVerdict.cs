using Quorum.Base.Cluster.Deployments;
using Quorum.Foundation;
using Quorum.Infra;

namespace Quorum.Features.History;

/// <summary>The data needed to decide whether deploying a checkout would reapply changes that were rolled back.</summary>
/// <param name="ContentHash">
/// A hash of the checkout's image tag and node settings, for comparison with the hashes of past deployments.
/// </param>
internal sealed record RollbackFacts(Deployed Deployed, string ContentHash, Manifest Wanted)
{
    /// <summary>Returns the settings and file hashes of a past node configuration, or null if they are unknown.</summary>
    public Func<DeployedPart?, Manifest?> ManifestOf { get; init; } = _ => null;

    public IReadOnlyDictionary<string, long> StoredSecrets { get; init; } = new Dictionary<string, long>();

    /// <summary>Lists the rolled-back changes that the checkout has and the nodes do not.</summary>
    public List<Difference> ReappliedChanges(IEnumerable<Rejection> rejections)
    {
        var running = ManifestOf(Deployed.Nodes);
        var reapplied =
            from rejection in rejections
            from attempt in rejection.EarlierAttempts.Append(rejection.Bad)
            from change in ChangesOf(new(attempt, rejection.Good)) ?? []
            where Wanted[change.Item] == change.To && (running is null || running[change.Item] != change.To)
            select change;
        return [.. reapplied.DistinctBy(change => change.Item)];
    }

    /// <returns>The changes that were rolled back, or null if they are unknown.</returns>
    public List<Difference>? ChangesOf(Rejection rejection) =>
        (ManifestOf(rejection.Good), ManifestOf(rejection.Bad)) is ({ } good, { } bad) ? NodeItems.ReversibleChanges(good, bad) : null;
}

/// <summary>
/// Decides whether Deploy may update the nodes after a rollback, so that the faulty change is not deployed again. Performs no I/O.
/// </summary>
/// <param name="BlocksNodeUpdates">
/// True if updates are blocked, until the checkout corrects one change of each rolled-back deployment.
/// </param>
/// <param name="ReappliedChanges">The rolled-back changes that are still in the checkout, and would therefore return to the nodes.</param>
/// <param name="OtherChanges">The checkout's other changes to the nodes.</param>
internal sealed record RollbackVerdict(bool BlocksNodeUpdates, IReadOnlyList<string> ReappliedChanges, IReadOnlyList<string> OtherChanges)
{
    public const int MaxChangesNamed = 10;

    public static RollbackVerdict Of(RollbackFacts facts)
    {
        var deployed = facts.Deployed;
        var reapplied = facts.ReappliedChanges(deployed.Rejections);
        var verdict = ForLastRollback(facts, reapplied);
        if (verdict.BlocksNodeUpdates || deployed.Rejections.SkipLast(1).Any(IsReapplied)) return verdict with { BlocksNodeUpdates = true };

        return verdict with { ReappliedChanges = Lines(reapplied) };

        bool IsReapplied(Rejection earlier) => facts.ChangesOf(earlier) is [_, ..] changes
            ? HasNoCorrection(facts, changes, reapplied)
            : facts.ContentHash == earlier.Bad.Content && facts.ContentHash != deployed.Nodes?.Content;
    }

    /// <summary>Lists the changes of one rollback that would return, unless the checkout corrects one of them.</summary>
    public static List<Difference> UncorrectedChanges(RollbackFacts facts, Rejection rejection)
    {
        var reapplied = facts.ReappliedChanges([rejection]);
        return HasNoCorrection(facts, facts.ChangesOf(rejection) ?? [], reapplied) ? reapplied : [];
    }

    /// <summary>
    /// Returns an error if the checkout has new changes to the nodes while it still contains the rolled-back changes, and null otherwise.
    /// The nodes get their configuration as a whole, so deploying the new changes would bring back the fault.
    /// </summary>
    public HeldBackException? Refusal(Deployed deployed, Advice overrideCommand)
    {
        if (!BlocksNodeUpdates || OtherChanges is []) return null;

        var lines = ReappliedChanges.Select(change => $"\n  rolled back: {change}")
            .Concat(OtherChanges.Select(change => $"\n  new: {change}"));
        return new(
            $"This checkout was not deployed, because {deployed.ActiveRollbackMessage}. "
                + $"The checkout still contains the rolled-back changes, so they would reach the nodes together with your new changes:"
                + $"{string.Concat(lines)}",
            $"in the repository, revert or correct the rolled-back change that is faulty, then {Advice.Rerun}\n"
                + $"to deploy both the new and the rolled-back changes: {overrideCommand}");
    }

    private static RollbackVerdict ForLastRollback(RollbackFacts facts, List<Difference> reapplied)
    {
        var (deployed, contentHash, wanted) = facts;
        var rejection = deployed.Rejections[^1];
        var (bad, good) = rejection;

        // The individual changes of the rolled-back deployment are unknown, so Quorum cannot recognise a partial fix. Accept only a
        // complete revert, which can be recognised by the hash of the last good configuration.
        if (facts.ChangesOf(rejection) is not { } changes)
        {
            var isReverted = contentHash != bad.Content
                && (contentHash == good?.Content || facts.ManifestOf(good)?.ChangesTo(wanted) is []);
            return new(!isReverted, [], []);
        }

        var rejectedSecrets = deployed.RejectedSecrets?.ToList() ?? [];
        var otherChanges = NewChanges(facts, rejection).ExceptBy(reapplied.Select(change => change.Item), change => change.Item);
        var verdict = new RollbackVerdict(BlocksNodeUpdates: true, Lines(reapplied), Lines(otherChanges));
        if (changes is not []) return verdict with { BlocksNodeUpdates = HasNoCorrection(facts, changes, reapplied) };

        // The rolled-back deployment changed no ordinary setting, so look for another sign that the fault is fixed: a new value for a
        // secure setting, a different image, or a different Quorum release.
        var hasNewSecret = rejectedSecrets.Except(facts.StoredSecrets).Any();
        if (rejection.IsOfSecretsOnly || hasNewSecret) return verdict with { BlocksNodeUpdates = false };
        if (bad.Release == good?.Release) return verdict with { BlocksNodeUpdates = contentHash == bad.Content };
        return bad.Release == QuorumRelease.Current
            ? verdict with { ReappliedChanges = [$"the update to Quorum {bad.Release}"] }
            : verdict with { BlocksNodeUpdates = false };
    }

    /// <summary>A value that was rejected since the last good deployment is no correction, unless the nodes run it.</summary>
    private static bool HasNoCorrection(RollbackFacts facts, List<Difference> changes, List<Difference> reapplied)
    {
        var rejected = reapplied.Select(change => change.Item).ToHashSet();
        return changes.Exists(change => rejected.Contains(change.Item))
            && changes.TrueForAll(change => rejected.Contains(change.Item) || facts.Wanted[change.Item] == change.To);
    }

    private static IEnumerable<Difference> NewChanges(RollbackFacts facts, Rejection rejection)
    {
        var rejected = facts.ManifestOf(rejection.Bad)!;
        var running = facts.ManifestOf(facts.Deployed.Nodes) ?? facts.ManifestOf(rejection.Good)!;
        var nodeChanges = NodeItems.ReversibleChanges(rejected, facts.Wanted).Where(change => change.To != running[change.Item]);

        // The number of slots and their instance types are compared with ECS instead, because a failed roll may have changed some.
        var slots = facts.ManifestOf(new() { Manifest = facts.Deployed.Slots }) ?? rejected;
        var slotChanges = NodeItems.ShapeChanges(slots, facts.Wanted)
            .Where(change =>
                !NodeItems.IsGroupItem(change.Item, NodeItems.Slots) && !NodeItems.IsGroupItem(change.Item, NodeItems.InstanceType));
        return nodeChanges.Concat(slotChanges);
    }

    private static List<string> Lines(IEnumerable<Difference> changes) => [.. changes.Select(change => $"{change}")];
}
