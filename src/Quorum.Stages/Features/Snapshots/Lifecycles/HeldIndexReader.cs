using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;

namespace Quorum.Features.Snapshots.Lifecycles;

/// <summary>Reads the indices that have a <see cref="LifecycleMark"/>, with all that is needed to judge them.</summary>
internal sealed class HeldIndexReader(ElasticsearchClient client, CancellationToken cancellation)
{
    public Task<List<HeldIndex>> ReadAsync(DateTimeOffset now) => ReadAsync(now, LifecycleMark.IsMarked);

    /// <summary>Reads the selected indices in the same way, whether or not they have a mark.</summary>
    public async Task<List<HeldIndex>> ReadAsync(DateTimeOffset now, Func<IndexSettings, bool> isSelected)
    {
        var selected = (await client.IndexSettingsAsync(cancellation)).Where(isSelected).ToList();
        if (selected is []) return [];

        var progress = await client.IlmProgressAsync(cancellation);
        var paused = selected.ConvertAll(index => new HeldIndex(index, progress.GetValueOrDefault(index.Name, IlmProgress.None), now));
        if (paused.TrueForAll(index => index.Mark.Policy is null)) return paused;

        var policies = await client.DefinitionsAsync("/_ilm/policy", cancellation);
        var streams = await client.StreamMembersAsync(cancellation);
        var streamPositions = PositionsIn(streams);
        var streamsByWriteIndex = streams.ToDictionary(stream => stream.Value[^1], stream => stream.Key);
        var aliasPositions =
            await PositionsInAliasesAsync(paused.FindAll(index => index.Mark.RolloverAlias is not null && !HasRolledOver(index)));
        return paused.ConvertAll(index => index with
        {
            Phases = policies?[index.Mark.Policy ?? ""]?["policy"]?["phases"],
            IsInStream = streamPositions.ContainsKey(index.Name),
            Position = PositionOf(index),
            StuckStream = index.Mark.Policy is not null && HasRolledOver(index) ? streamsByWriteIndex.GetValueOrDefault(index.Name) : null,
        });

        SeriesPosition PositionOf(HeldIndex index)
        {
            if (HasRolledOver(index)) return SeriesPosition.RolledOver;
            return streamPositions.TryGetValue(index.Name, out var position)
                ? position
                : aliasPositions.GetValueOrDefault(index.Name, SeriesPosition.Outside);
        }
    }

    private static bool HasRolledOver(HeldIndex index) => index.Mark.IsIndexingComplete || index.Progress.RolledOverAt is not null;

    private static Dictionary<string, SeriesPosition> PositionsIn(IReadOnlyDictionary<string, string[]> streams)
    {
        var positions =
            from backing in streams.Values
            from index in backing
            select (index, index == backing[^1] ? SeriesPosition.WriteIndex : SeriesPosition.RolledOver);
        return positions.ToDictionary();
    }

    private async Task<Dictionary<string, SeriesPosition>> PositionsInAliasesAsync(List<HeldIndex> indices)
    {
        var positions = new Dictionary<string, SeriesPosition>();
        if (indices is []) return positions;

        var aliasTargets = await client.AliasesAsync(cancellation);
        var described = await client.DescribeIndicesAsync(indices.Select(index => index.Name), cancellation);
        foreach (var index in indices)
        {
            var alias = index.Mark.RolloverAlias!;
            if (described.GetValueOrDefault(index.Name)?.Aliases[alias] is not { } options) continue;

            var isWriteIndex = options["is_write_index"] is { } flag ? $"{flag}" == "true" : aliasTargets.GetValueOrDefault(alias) is [_];
            positions[index.Name] = isWriteIndex ? SeriesPosition.WriteIndex : SeriesPosition.RolledOver;
        }

        return positions;
    }
}
