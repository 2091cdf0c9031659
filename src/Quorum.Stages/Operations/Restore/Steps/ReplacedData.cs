using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;

namespace Quorum.Operations.Restore.Steps;

/// <summary>
/// The indices and data streams that <c>--restore-replace</c> deletes before restoring: all that match the requested names. For example,
/// <c>logs-*</c> deletes <c>logs-1</c> even if the snapshot has no such index, so that no alias still points to old data.
/// </summary>
internal sealed record ReplacedData(IReadOnlyList<string> Indices, IReadOnlyList<string> Streams)
{
    public static ReplacedData None { get; } = new([], []);

    public bool IsEmpty => Indices.Count + Streams.Count == 0;

    public IReadOnlyList<string> Names => [.. Indices, .. Streams];

    public IEnumerable<string> Lines => IsEmpty ? [] :
    [
        $"  first   stop the shippers of {Words.ShortList(Names)}: a write would recreate a deleted index and fail the restore",
        $"  delete  {Words.List(Names)}, with all their documents",
    ];

    /// <summary>Finds the data to delete, without changing anything.</summary>
    /// <returns>The data to delete, and the cluster's expected state after the deletion.</returns>
    public static async Task<(ReplacedData Data, RestoreSite Afterwards)> ReadAsync(
        ElasticsearchClient client, RestoreRequest request, RestoreSite target, CancellationToken cancellation)
    {
        var members = await client.StreamMembersAsync(cancellation);
        var byStream = members.ToLookup(each => each.Key.Split(ElasticsearchClient.FailuresSelector)[0], each => each.Value);
        var streams = byStream.Select(stream => stream.Key).Where(IsRequested).Order(StringComparer.Ordinal).ToList();
        var indices = target.Indices.Keys.Except(members.Values.SelectMany(names => names)).Where(IsRequestedByAnyName).ToList();
        var streamIndices = streams.SelectMany(stream => byStream[stream]).SelectMany(names => names);
        HashSet<string> deletedNames = [.. indices, .. streams, .. streamIndices];

        var sizes = await client.ShardSizesAsync(cancellation);
        var freedBytes = (await client.ShardsAsync(cancellation))
            .Where(copy => deletedNames.Contains(copy.Index))
            .ToLookup(copy => copy.NodeName, copy => sizes.GetValueOrDefault((copy.Index, copy.Shard)));
        var stateAfterDeletion = target.Without(deletedNames) with
        {
            Room = target.Room.ToDictionary(node => node.Key, node => node.Value + freedBytes[node.Key].Sum()),
        };
        return (new(indices, streams), stateAfterDeletion);

        bool IsRequestedByAnyName(string index) => IsRequested(index) || IsRequested(IndexNameVariants.OriginalName(target.Indices[index]));

        bool IsRequested(string name) =>
            RestoreSelection.IsUserData(name) && request.Indices.Any(pattern => RestoreSelection.Matches(pattern, name));
    }

    public async Task DeleteAsync(ElasticsearchClient client, CancellationToken cancellation)
    {
        foreach (var stream in Streams)
            await client.PutOrDeleteDefinitionAsync($"/_data_stream/{Uri.EscapeDataString(stream)}", body: null, cancellation);
        await client.DeleteIndicesAsync(Indices, cancellation);
    }
}
