using System.Globalization;
using System.Text.Json.Nodes;
using Quorum.Clients.Elasticsearch;
using Quorum.Elasticsearch;

namespace Quorum.Features.Moving;

/// <summary>
/// Says that a move made an index. It is one of the index's settings, so it comes in the same step as the index, goes with
/// it, and has room for any number of indices. An exclusion of an attribute that no node has takes any value and does nothing.
/// </summary>
/// <param name="Source">Identifies the repository.</param>
/// <param name="Taken">When the snapshot began, in milliseconds since 1970.</param>
/// <param name="HasAliases">The index's aliases are the snapshot's.</param>
/// <param name="Writes">The writes that the index had seen when it arrived. Null until they are counted.</param>
internal sealed record MoveMark(string Source, long Taken, bool HasAliases, long? Writes = null)
{
    public const string Setting = "index.routing.allocation.exclude.quorum_move";
    public const string Block = "index.blocks.write";

    /// <summary>The settings that end the move of an index.</summary>
    public static JsonObject Release => new() { [Setting] = null, [Block] = null };

    /// <returns>Null unless a move from this source made the index.</returns>
    public static MoveMark? Of(IndexSettings? index, string source)
    {
        if (index?[Setting]?.Split('_') is not [var from, var taken, var aliases, var writes] || from != source) return null;
        return new(source, Number(taken) ?? 0, aliases == "aliases", Number(writes));
    }

    /// <returns>Null when a primary does not answer.</returns>
    public static long? WritesOf(IEnumerable<ShardFacts> primaries)
    {
        var lastWrites = primaries.Select(shard => shard.LastWrite).ToList();
        return lastWrites.Count == 0 || lastWrites.Contains(null) ? null : lastWrites.Sum(last => last + 1);
    }

    public override string ToString() => $"{Source}_{Taken}_{(HasAliases ? "aliases" : "plain")}_{Writes}";

    private static long? Number(string text) => long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;
}
