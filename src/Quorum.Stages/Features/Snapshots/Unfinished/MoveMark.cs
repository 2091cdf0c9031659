using System.Globalization;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;

namespace Quorum.Features.Snapshots.Unfinished;

/// <summary>
/// Marks an index as a copy that MoveIn has created. The mark is stored in an index setting, so it is created and deleted together with the
/// index. Quorum uses an allocation exclusion setting for this, because such a setting accepts any text. The exclusion does not affect
/// shard allocation, because no node has the attribute <c>quorum_move</c>.
/// </summary>
/// <param name="Source">Identifies the snapshot repository that the index was restored from.</param>
/// <param name="SnapshotStartMillis">When the snapshot began, in milliseconds since 1970.</param>
/// <param name="HasAliases">True if the index's aliases were restored from the snapshot.</param>
/// <param name="WriteCount">The index's number of write operations when it was restored. Null until they are counted.</param>
/// <param name="Bytes">The index's size in the snapshot. Null until it is recorded, or if the stored mark lacks this field.</param>
internal sealed record MoveMark(string Source, long SnapshotStartMillis, bool HasAliases, long? WriteCount = null, long? Bytes = null)
{
    public const string Setting = "index.routing.allocation.exclude.quorum_move";
    public const string BlockSetting = "index.blocks.write";

    /// <summary>
    /// Matches the unsupported settings that Elasticsearch has archived during a restore. An index rejects all other changes to its
    /// settings until the archived settings are removed.
    /// </summary>
    public const string ArchivedSettings = "archived.*";

    private const string ReadOnlyFlag = "readonly";

    private static readonly long MaxUnixMillis = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    /// <summary>
    /// The settings update that completes the migration of an index. It removes the write block, and the setting that marks the index as an
    /// unfinished copy.
    /// </summary>
    public static JsonObject CompletionSettings => new() { [Setting] = null, [BlockSetting] = null, [ArchivedSettings] = null };

    /// <summary>
    /// True if the old cluster's index was read-only before its writers were stopped for the move. The copied index then stays read-only.
    /// </summary>
    public bool StaysReadOnly { get; init; }

    /// <param name="source">Identifies a snapshot repository. Null matches any repository.</param>
    /// <returns>Null unless the index belongs to an unfinished migration from that repository.</returns>
    public static MoveMark? Of(IndexSettings? index, string? source = null)
    {
        if (index?[Setting]?.Split('_') is not [var storedSource, var startText, var aliases, var writes, .. var rest]) return null;
        if (storedSource != (source ?? storedSource) || ParseNumber(startText) is not { } time || time > MaxUnixMillis) return null;

        var bytes = ParseNumber(rest.FirstOrDefault());
        return new(storedSource, time, aliases == "aliases", ParseNumber(writes), bytes) { StaysReadOnly = rest.Contains(ReadOnlyFlag) };
    }

    /// <summary>Returns how many write operations an index has had, based on the sequence numbers of its primary shards.</summary>
    /// <returns>Null when a primary shard does not respond.</returns>
    public static long? WriteCountOf(IEnumerable<ShardStatistics> primaries)
    {
        var lastWrites = primaries.Select(shard => shard.LastWrite).ToList();
        return lastWrites.Count == 0 || lastWrites.Contains(null) ? null : lastWrites.Sum(last => last + 1);
    }

    public bool ShowsLaterWrites(long? writes) => writes is not null && WriteCount is not null && writes != WriteCount;

    /// <summary>
    /// Returns true if Quorum cannot check whether clients have written to the copied index. This happens when the index is fully restored
    /// and open, but one of its primary shards does not respond.
    /// </summary>
    public bool MayHaveUnseenWrites(IndexSettings copy, long? writes) => writes is null && WriteCount is not null && !copy.IsClosed;

    public JsonObject ToSettings() => new() { [Setting] = $"{this}" };

    public override string ToString() =>
        $"{Source}_{SnapshotStartMillis}_{(HasAliases ? "aliases" : "plain")}_{WriteCount}_{Bytes}"
            + $"{(StaysReadOnly ? $"_{ReadOnlyFlag}" : "")}";

    private static long? ParseNumber(string? text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
