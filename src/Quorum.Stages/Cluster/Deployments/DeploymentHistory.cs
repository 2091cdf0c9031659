using System.Text.Json.Serialization;

namespace Quorum.Cluster.Deployments;

/// <summary>One run that changed what is deployed.</summary>
/// <param name="From">Its commit, as <see cref="DeployedCommit"/> writes it.</param>
internal sealed record HistoryEntry(int Number, DateTimeOffset At, string By, string? From = null)
{
    public const string Completed = "completed", RolledBack = "failed, and its slots were rolled back";

    public IReadOnlyList<string> Changes { get; init; } = [];

    /// <summary>How it ended. It is null while it runs, and after it was interrupted.</summary>
    public string? Result { get; init; }

    /// <summary>The ids of the manifests that the cluster had, or was getting, at its end.</summary>
    public IReadOnlyList<string> Parts { get; init; } = [];

    /// <summary>The nodes' image by its digest. It is null if the run did not finish a roll.</summary>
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
    /// <summary>The number of that deployment. It is null if a release before 1.4.0 has made it.</summary>
    public int? Number { get; init; }

    /// <summary>The versions of the secure settings that the deployment brought, even if no slot has kept them.</summary>
    public IReadOnlyDictionary<string, long> Secrets { get; init; } = new Dictionary<string, long>();

    /// <summary>The deployment, or its rollback, has reached every slot.</summary>
    public bool IsFinished { get; init; }
}

/// <summary>The last deployments, and all that is too large for <see cref="Deployed"/>.</summary>
internal sealed record DeploymentHistory
{
    public const int MostEntries = 20;

    /// <summary>The newest comes last.</summary>
    public IReadOnlyList<HistoryEntry> Deployments { get; init; } = [];

    public IReadOnlyDictionary<string, SortedDictionary<string, string>> Manifests { get; init; } =
        new Dictionary<string, SortedDictionary<string, string>>();

    public RollbackPoint? RollbackPoint { get; init; }

    /// <summary>The versions of the secure settings that a rollback took off the nodes. It is null for one of 1.3.0.</summary>
    public IReadOnlyDictionary<string, long>? RejectedSecrets { get; init; }

    /// <summary>Says which record could not be read. It is null when all could.</summary>
    [JsonIgnore]
    public string? Damage { get; init; }

    /// <summary>A deployment that did not finish has left its change on some of the nodes.</summary>
    [JsonIgnore]
    public bool IsPartlyRolled => RollbackPoint is { IsFinished: false, Number: var number }
        && !Deployments.Any(entry => entry.Number == number && entry.Result == HistoryEntry.RolledBack);

    /// <returns>Null if a release before 1.4.0 has deployed the part, or if the history was lost since.</returns>
    public Manifest? ManifestOf(DeployedPart? part) =>
        part?.Manifest is { } id && Manifests.TryGetValue(id, out var stored) ? Manifest.FromStored(stored) : null;

    public DeploymentHistory With(Manifest manifest) => Manifests.ContainsKey(manifest.Id)
        ? this
        : this with { Manifests = Manifests.Append(new(manifest.Id, manifest.ToStored())).ToDictionary() };

    /// <summary>Adds the entry, or replaces the one with its number.</summary>
    public DeploymentHistory With(HistoryEntry entry)
    {
        var entries = Deployments.Where(each => each.Number != entry.Number).Append(entry);
        return this with { Deployments = [.. entries.OrderBy(each => each.Number).TakeLast(MostEntries)] };
    }

    /// <summary>Drops the manifests that neither an entry nor a part refers to.</summary>
    public DeploymentHistory Pruned(Deployed deployed)
    {
        var used = deployed.Manifests.Concat(Deployments.SelectMany(entry => entry.Parts)).ToHashSet();
        return this with { Manifests = Manifests.Where(manifest => used.Contains(manifest.Key)).ToDictionary() };
    }
}
