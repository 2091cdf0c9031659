using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Clients.Sharing;

namespace Quorum.Features.Declarations.Indices;

/// <summary>A cluster's indices and aliases.</summary>
internal sealed record LiveIndices(Dictionary<string, IndexSettings> Indices, ILookup<string, AliasMember> Aliases)
{
    public static async Task<LiveIndices> ReadAsync(ElasticsearchClient client, CancellationToken cancellation)
    {
        var (indices, aliases) = await Concurrently.BothAsync(
            client.IndexSettingsAsync(cancellation), client.AliasMembersAsync(cancellation));
        return new(indices.ToDictionary(index => index.Name), aliases);
    }

    /// <summary>Reads the nodes' clock, with which Elasticsearch also dates its snapshots.</summary>
    public static async Task<DateTimeOffset> ReadClockAsync(ElasticsearchClient client, CancellationToken cancellation) =>
        (await client.StatsAsync(cancellation)).Max(node => node.Clock) ?? client.Clock.Now;

    /// <summary>
    /// Returns the one index that serves a declared name, or null. A plain index counts only if Quorum has adopted it or has no record yet,
    /// because a write creates such an index once the declared one is deleted.
    /// </summary>
    public IndexSettings? HolderOf(string alias, IndexRecord? record)
    {
        if (Aliases[alias].ToList() is [var only]) return Indices.GetValueOrDefault(only.Index);

        return Indices.TryGetValue(alias, out var plain) && record?.IsOf(plain) != false ? plain : null;
    }

    public bool IsTaken(string name) => Indices.ContainsKey(name) || Aliases.Contains(name);

    /// <summary>Returns the first number after this one that gives the alias a new index's name.</summary>
    public int FreeNumberAfter(string alias, int last) =>
        Enumerable.InfiniteSequence(last + 1, 1).First(number => !IsTaken($"{alias}-{number}"));
}
