namespace Quorum.Base.Cluster.Deployments;

/// <summary>The list of a cluster's deployments, and the settings and files that each deployed.</summary>
internal sealed record DeploymentHistory
{
    public const int MaxEntries = 20;

    /// <summary>All entries, oldest first.</summary>
    public IReadOnlyList<HistoryEntry> Entries { get; init; } = [];

    public IReadOnlyDictionary<string, SortedDictionary<string, string>> Manifests { get; init; } =
        new Dictionary<string, SortedDictionary<string, string>>();

    /// <summary>A message that says which SSM parameter of the deployment history is damaged, or null if the history is intact.</summary>
    public string? Damage { get; init; }

    /// <summary>The entries that History lists, oldest first.</summary>
    public IReadOnlyList<HistoryEntry> Deployments => [.. Entries.Where(entry => entry.IsListed)];

    /// <summary>The rejections on the list whose changes were not deployed again, even if their rollbacks have ended.</summary>
    public IEnumerable<Rejection> Rejections => Entries.SelectMany(
        (entry, index) => RejectionsOf(entry).Where(rejection => !Entries.Skip(index + 1).Any(later => Reapplies(later, rejection))));

    /// <summary>Returns the settings and files that were deployed to one part of the cluster, such as its stack or its nodes.</summary>
    /// <returns>Null if a Quorum release before 1.4.0 deployed that part, or if the deployment history was lost.</returns>
    public Manifest? ManifestOf(DeployedPart? part) => ManifestById(part?.Manifest);

    public Manifest? ManifestById(string? id) =>
        id is not null && Manifests.TryGetValue(id, out var stored) ? Manifest.FromStored(stored) : null;

    public DeploymentHistory With(Manifest manifest) => Manifests.ContainsKey(manifest.Id)
        ? this
        : this with { Manifests = Manifests.Append(new(manifest.Id, manifest.ToStored())).ToDictionary() };

    /// <summary>
    /// Keeps the last 20 deployments, and any other entry without which <see cref="HistoryReplay"/> would have a different result.
    /// </summary>
    public DeploymentHistory Pruned()
    {
        if (Entries is not [.., var newest]) return this;

        // The newest entry cannot make an earlier one unnecessary, because its run may still fail or be rolled back.
        var kept = Entries.SkipLast(1).ToList();
        var result = HistoryStore.TextOf(HistoryReplay.Of(kept));
        var shown = Deployments.TakeLast(MaxEntries).ToList();
        var recent = Entries.SkipWhile(entry => !shown.Contains(entry));
        var rebuiltRollbacks = recent.Where(entry => entry.Rebuilt?.Rejected is not null).TakeLast(1);
        foreach (var entry in kept.Except(shown).Except(rebuiltRollbacks).ToList())
        {
            var remaining = kept.FindAll(each => !ReferenceEquals(each, entry));
            if (HistoryStore.TextOf(HistoryReplay.Of(remaining)) == result) kept = remaining;
        }

        kept.Add(newest);
        var text = HistoryStore.TextOf(kept);
        var used = Manifests.Where(manifest => text.Contains(manifest.Key, StringComparison.Ordinal));
        return this with { Entries = kept, Manifests = used.ToDictionary() };
    }

    private static IReadOnlyList<Rejection> RejectionsOf(HistoryEntry entry) =>
        entry.StepOf(StepKind.Rollback)?.Rejection is { } rejection ? [rejection] : entry.Rebuilt?.Rejections ?? [];

    private bool Reapplies(HistoryEntry entry, Rejection rejection) => entry.StepOf(StepKind.Nodes) is { State: StepState.Applied } step
        && (ManifestOf(rejection.Good), ManifestOf(rejection.Bad), ManifestOf(step.Part)) is ({ } good, { } bad, { } deployed)
        && NodeItems.ReversibleChanges(good, bad).TrueForAll(change => deployed[change.Item] == change.To);
}
