using System.Globalization;
using System.Text.Json.Nodes;
using Quorum.Clients.Elasticsearch;
using Quorum.Elasticsearch;

namespace Quorum.Moving;

/// <summary>
/// Says that a move made an index. It is one of the index's settings, so it comes in the same step as the index, goes with
/// it, and has room for any number of indices. An exclusion of an attribute that no node has takes any value and does nothing.
/// </summary>
/// <param name="Source">Identifies the repository.</param>
/// <param name="Taken">When the snapshot began, in milliseconds since 1970.</param>
/// <param name="HasAliases">The index's aliases are the snapshot's.</param>
/// <param name="Writes">The writes that the index had seen when it arrived. Null until they are counted.</param>
/// <param name="Bytes">The index's size in that snapshot. Null until it is noted, and in the marks that have only four parts.</param>
internal sealed record MoveMark(string Source, long Taken, bool HasAliases, long? Writes = null, long? Bytes = null)
{
    public const string Setting = "index.routing.allocation.exclude.quorum_move";
    public const string Block = "index.blocks.write";

    /// <summary>A restore keeps a setting that the nodes do not take under such a name. The index then refuses other changes.</summary>
    public const string Archived = "archived.*";

    private const string ReadOnly = "readonly";

    private static readonly long LastMillisecond = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    /// <summary>The settings that end the move of an index.</summary>
    public static JsonObject Release => new() { [Setting] = null, [Block] = null, [Archived] = null };

    /// <summary>The original was read-only while the old cluster's writers still ran, so the copy keeps its write block.</summary>
    public bool StaysReadOnly { get; init; }

    /// <param name="source">Null means any.</param>
    /// <returns>Null unless a move from this source made the index.</returns>
    public static MoveMark? Of(IndexSettings? index, string? source = null)
    {
        if (index?[Setting]?.Split('_') is not [var from, var taken, var aliases, var writes, .. var more]) return null;
        if (from != (source ?? from) || Number(taken) is not { } time || time > LastMillisecond) return null;

        var bytes = Number(more.FirstOrDefault());
        return new(from, time, aliases == "aliases", Number(writes), bytes) { StaysReadOnly = more.Contains(ReadOnly) };
    }

    /// <returns>Null when a primary does not answer.</returns>
    public static long? WritesOf(IEnumerable<ShardFacts> primaries)
    {
        var lastWrites = primaries.Select(shard => shard.LastWrite).ToList();
        return lastWrites.Count == 0 || lastWrites.Contains(null) ? null : lastWrites.Sum(last => last + 1);
    }

    public bool ShowsLaterWrites(long? writes) => writes is not null && Writes is not null && writes != Writes;

    /// <summary>The copy has arrived whole and is open, but a primary does not say whether it was written to since.</summary>
    public bool MayHideWrites(IndexSettings copy, long? writes) => writes is null && Writes is not null && !copy.IsClosed;

    public override string ToString() =>
        $"{Source}_{Taken}_{(HasAliases ? "aliases" : "plain")}_{Writes}_{Bytes}{(StaysReadOnly ? $"_{ReadOnly}" : "")}";

    private static long? Number(string? text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
