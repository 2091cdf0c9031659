using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Clients.Sharing;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;

namespace Quorum.Features.Declarations.Indices;

/// <summary>
/// The declared indices that Quorum created, and that were never written to. Every recovery deploys first, so a restore and a move replace
/// them.
/// </summary>
/// <param name="ByAlias">Each index, by its declared name.</param>
internal sealed record UnwrittenIndices(IReadOnlyDictionary<string, IndexSettings> ByAlias)
{
    public static UnwrittenIndices None { get; } = new(new Dictionary<string, IndexSettings>());

    public HashSet<string> Names => [.. ByAlias.Values.Select(index => index.Name)];

    public IEnumerable<string> Lines => ByAlias.Count == 0
        ? []
        : [$"  delete  {Words.ShortList(Names)}, which Deploy created, and which nobody has written to"];

    public static async Task<UnwrittenIndices> ReadAsync(
        ElasticsearchClient client, IndexStore store, RestoreSite site, CancellationToken cancellation)
    {
        var created =
            from each in store.Indices
            let index = site.Indices.GetValueOrDefault(each.Value.Index)
            where each.Value.IsCreatedByQuorum && index is not null && (each.Value.IsOf(index) || each.Value.CreationDate == 0)
            where MoveMark.Of(index) is null && !site.LostShardsByIndex.ContainsKey(index.Name)
            select (each.Key, index);
        return await new UnwrittenIndices(created.ToDictionary()).StillUnwrittenAsync(client, cancellation);
    }

    /// <summary>Selects the indices whose name or alias one of the arriving indices will need.</summary>
    public UnwrittenIndices ReplacedBy(IReadOnlyCollection<string> arriving) => new(
        ByAlias.Where(each => arriving.Any(name => name == each.Key || IndexRecord.IsVersionOf(each.Key, name))).ToDictionary());

    /// <summary>Blocks writes before it checks, so that no write can arrive between the check and the deletion.</summary>
    /// <exception cref="StageException">A client has written to one of the indices. All of them are as they were.</exception>
    public async Task DeleteAsync(ElasticsearchClient client, IndexStore store, CancellationToken cancellation)
    {
        if (ByAlias.Count == 0) return;

        try
        {
            await Concurrently.ForEachAsync(Names, index => client.AddWriteBlockAsync(index, cancellation), cancellation);
            var written = Names.Except((await StillUnwrittenAsync(client, cancellation)).Names).ToList();
            if (written.Count > 0)
                throw new StageException(
                    $"Nothing was restored, because a client has just written to {Words.ShortList(written)}, which was empty.",
                    $"stop the clients, then see what can be done now: {Advice.Rerun}");
        }
        catch (Exception)
        {
            await client.ChangeSettingsOfAsync(Names, new() { [MoveMark.BlockSetting] = null }, CancellationToken.None);
            throw;
        }

        await store.ExpectReplacementAsync(Names);
        await client.DeleteIndicesAsync(Names, CancellationToken.None);
    }

    private async Task<UnwrittenIndices> StillUnwrittenAsync(ElasticsearchClient client, CancellationToken cancellation)
    {
        if (ByAlias.Count == 0) return this;

        var primaries = await client.PrimaryStatisticsAsync(ByAlias.Values, cancellation);
        return new(ByAlias.Where(each => MoveMark.WriteCountOf(primaries[each.Value.Name]) == 0).ToDictionary());
    }
}
