namespace Quorum.Base.Cluster.Deployments;

/// <summary>The content of the SSM parameters below <c>roll/history</c>. <c>docs/reference/records.md</c> describes the fields.</summary>
internal sealed record StoredHistory
{
    /// <summary>The list of deployments. Release 1.4.0 drops this field when it writes the history.</summary>
    public IReadOnlyList<HistoryEntry>? Entries { get; init; }

    /// <summary>Counts the writes, so that the newer of the two copies can be found if the pointer to it is damaged.</summary>
    public int Writes { get; init; }

    public IReadOnlyDictionary<string, SortedDictionary<string, string>> Manifests { get; init; } =
        new Dictionary<string, SortedDictionary<string, string>>();

    // Release 1.4.0 stored the remaining fields instead of the entries. They are only read.
    public IReadOnlyList<HistoryEntry>? Deployments { get; init; }

    public RollbackPoint? RollbackPoint { get; init; }

    public IReadOnlyDictionary<string, long>? RejectedSecrets { get; init; }

    public int LastNumber() => (Entries ?? Deployments)?.LastOrDefault(entry => entry.IsListed)?.Number ?? 0;

    /// <summary>Fills the fields of release 1.4.0 from the entries, so that any history is rebuilt in the same way.</summary>
    public StoredHistory WithSummary()
    {
        if (Entries is null) return this with { Deployments = Deployments ?? [] };

        var deployed = HistoryReplay.Of(Entries);
        var listed = Entries.Where(entry => entry.IsListed);
        return this with
        {
            Deployments = [.. listed.Select(entry => entry with { Id = 0, Steps = null, Changes = entry.Lines() })],
            RollbackPoint = HistoryHead.RollbackPointOf(deployed),
            RejectedSecrets = deployed.RejectedSecrets,
        };
    }
}
