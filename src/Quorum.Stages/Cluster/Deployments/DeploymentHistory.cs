using System.Text.Json.Serialization;

namespace Quorum.Cluster.Deployments;

/// <summary>One run that changed what is deployed.</summary>
/// <param name="From">The run's commit, in the format of <see cref="DeployedCommit"/>.</param>
internal sealed record HistoryEntry(int Number, DateTimeOffset At, string By, string? From = null)
{
    public const string Completed = "completed", RolledBack = "failed, and its slots were rolled back";

    public IReadOnlyList<string> Changes { get; init; } = [];

    /// <summary>The outcome of the run. Null if it is still running or was interrupted.</summary>
    public string? Result { get; init; }

    /// <summary>
    /// What the cluster had after this deployment, whether or not it succeeded, as manifest ids. A manifest lists the settings and files of
    /// one part of the cluster: the stack, the nodes, <c>cluster/</c> or Kibana.
    /// </summary>
    public IReadOnlyList<string> Parts { get; init; } = [];

    /// <summary>The nodes' image, referenced by digest. Null if the run did not finish a roll.</summary>
    public string? Image { get; init; }

    /// <summary>The version of each secure setting that the nodes have.</summary>
    public IReadOnlyDictionary<string, long>? Secrets { get; init; }

    [JsonIgnore]
    public bool IsCompleted => Result?.StartsWith(Completed, StringComparison.Ordinal) == true;
}

/// <summary>What the slots ran before the last deployment that changed the nodes.</summary>
/// <param name="Roll">The id of the roll with which that change began.</param>
/// <param name="Revisions">The task definition revision of each slot.</param>
internal sealed record RollbackPoint(string Roll, IReadOnlyDictionary<string, string> Revisions)
{
    /// <summary>The history number of the deployment that changed the nodes. Null if a release before 1.4.0 ran it.</summary>
    public int? Number { get; init; }

    /// <summary>
    /// The secure settings that the last deployment gave the nodes, as names and SSM versions. A rollback uses this list to find the
    /// settings that the deployment added.
    /// </summary>
    public IReadOnlyDictionary<string, long> Secrets { get; init; } = new Dictionary<string, long>();

    /// <summary>True once the deployment, or its rollback, has updated every slot.</summary>
    public bool IsFinished { get; init; }
}

/// <summary>
/// A cluster's most recent deployments, the settings and files that each deployed, and what a rollback would restore. This data is too
/// large for the SSM parameter that holds <see cref="Deployed"/>.
/// </summary>
internal sealed record DeploymentHistory
{
    public const int MostEntries = 20;

    /// <summary>The deployments, oldest first.</summary>
    public IReadOnlyList<HistoryEntry> Deployments { get; init; } = [];

    public IReadOnlyDictionary<string, SortedDictionary<string, string>> Manifests { get; init; } =
        new Dictionary<string, SortedDictionary<string, string>>();

    public RollbackPoint? RollbackPoint { get; init; }

    /// <summary>
    /// The versions of the secure settings that a rollback removed from the nodes. Null if Quorum 1.3.0 ran the rollback.
    /// </summary>
    public IReadOnlyDictionary<string, long>? RejectedSecrets { get; init; }

    /// <summary>A message that says which SSM parameter of the deployment history is damaged, or null if the history is intact.</summary>
    [JsonIgnore]
    public string? Damage { get; init; }

    /// <summary>True if an unfinished deployment has changed only some of the nodes.</summary>
    [JsonIgnore]
    public bool IsPartlyRolled => RollbackPoint is { IsFinished: false, Number: var number }
        && !Deployments.Any(entry => entry.Number == number && entry.Result == HistoryEntry.RolledBack);

    /// <summary>Returns the settings and files that were deployed to one part of the cluster, such as its stack or its nodes.</summary>
    /// <returns>Null if a Quorum release before 1.4.0 deployed that part, or if the deployment history was lost.</returns>
    public Manifest? ManifestOf(DeployedPart? part) =>
        part?.Manifest is { } id && Manifests.TryGetValue(id, out var stored) ? Manifest.FromStored(stored) : null;

    public DeploymentHistory With(Manifest manifest) => Manifests.ContainsKey(manifest.Id)
        ? this
        : this with { Manifests = Manifests.Append(new(manifest.Id, manifest.ToStored())).ToDictionary() };

    /// <summary>Adds the history entry, replacing any entry with the same number.</summary>
    public DeploymentHistory With(HistoryEntry entry)
    {
        var entries = Deployments.Where(each => each.Number != entry.Number).Append(entry);
        return this with { Deployments = [.. entries.OrderBy(each => each.Number).TakeLast(MostEntries)] };
    }

    /// <summary>Removes the manifests (lists of deployed settings and files) that no past or current deployment refers to.</summary>
    public DeploymentHistory Pruned(Deployed deployed)
    {
        var used = deployed.Manifests.Concat(Deployments.SelectMany(entry => entry.Parts)).ToHashSet();
        return this with { Manifests = Manifests.Where(manifest => used.Contains(manifest.Key)).ToDictionary() };
    }
}
