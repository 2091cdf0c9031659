namespace Quorum.Cluster.Deployments;

/// <summary>The content of the SSM parameters below <c>roll/history</c>. <c>docs/reference/records.md</c> describes the fields.</summary>
internal sealed record StoredHistory
{
    /// <summary>The list of deployments. Release 1.4.0 drops this field when it writes the history.</summary>
    public IReadOnlyList<HistoryEntry>? Entries { get; init; }

    /// <summary>Counts the writes, so that the newer of the two copies can be found if the pointer to it is damaged.</summary>
    public int Writes { get; init; }

    public IReadOnlyDictionary<string, SortedDictionary<string, string>> Manifests { get; init; } =
        new Dictionary<string, SortedDictionary<string, string>>();

    // Release 1.4.0 reads the remaining fields instead of the entries.
    public IReadOnlyList<HistoryEntry> Deployments { get; init; } = [];

    public RollbackPoint? RollbackPoint { get; init; }

    public IReadOnlyDictionary<string, long>? RejectedSecrets { get; init; }

    public static StoredHistory Of(DeploymentRecord record, int writes) => new()
    {
        Entries = record.History.Entries,
        Writes = writes,
        Manifests = record.History.Manifests,
        Deployments = [.. record.History.Deployments.Select(entry => entry with { Id = 0, Steps = null, Changes = entry.Lines() })],
        RollbackPoint = LegacyRecord.RollbackPointOf(record.Deployed),
        RejectedSecrets = record.Deployed.RejectedSecrets,
    };

    public int LastNumber() => Deployments is [.., var newest] ? newest.Number : 0;
}
