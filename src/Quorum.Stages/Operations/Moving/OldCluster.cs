using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Foundation;

namespace Quorum.Operations.Moving;

/// <summary>The old cluster as it is now.</summary>
/// <param name="Indices">The indices that the login has permission to see.</param>
/// <param name="Primaries">The primary shards of all indices, including indices that the login may not see.</param>
internal sealed record OldState(IReadOnlyDictionary<string, IndexDescription> Indices, ILookup<string, ShardStatistics> Primaries)
{
    public const string CreationDateSetting = "index.creation_date";

    public bool IsOpen(string index) => Indices.GetValueOrDefault(index) is { Definition.IsClosed: false };

    public bool LacksIndex(string index) => !Indices.ContainsKey(index) && !Primaries.Contains(index);

    /// <summary>
    /// Finds the original of a copied index by name and creation time. The UUID cannot be used, because a restore changes it.
    /// </summary>
    /// <returns>Null when the old cluster has no index of that name, or the name now belongs to a different index.</returns>
    public IndexDescription? OriginalOf(IndexSettings copy) =>
        Indices.TryGetValue(copy.Name, out var original) && original.Definition[CreationDateSetting] == copy[CreationDateSetting]
            ? original
            : null;
}

/// <summary>The cluster that the data is moved from. Quorum sends it only GET requests, and never reads its documents.</summary>
internal sealed class OldCluster(Uri address, Func<string, string?> readVariable, IClock clock) : IDisposable
{
    private readonly HttpClient _http = OldLogin.Connect(readVariable);

    private ElasticsearchClient Client => field ??= new(_http, [address], clock: clock);

    public Task<OldState> ReadAsync(MoveRequest request, CancellationToken cancellation) => QueryAsync(async client =>
    {
        var root = await client.DefinitionsAsync("/", cancellation);
        if ($"{root?["version"]?["distribution"]}" == "opensearch") throw MoveSnapshot.OpenSearchRefusal(address.Authority);
        if (root?["version"] is null) throw ReadFailure("the server at this address does not appear to be Elasticsearch");

        var indices = await client.DescribeIndicesAsync(names: null, cancellation);
        var selected = indices.Values.Where(index => request.Selects(index.Name)).Select(index => index.Settings);
        return new OldState(indices, await client.PrimaryStatisticsAsync(selected, cancellation));
    });

    /// <exception cref="StageException">The old cluster rejected the request or did not respond.</exception>
    public async Task<T> QueryAsync<T>(Func<ElasticsearchClient, Task<T>> query)
    {
        try
        {
            return await query(Client);
        }
        catch (ElasticsearchException e)
        {
            throw ReadFailure(e.Message);
        }
    }

    public void Dispose() => _http.Dispose();

    private StageException ReadFailure(string why) => new(
        $"The old cluster at {address.Authority} cannot be read: {why}",
        $"check the address in --move-old-cluster; if access was denied, {OldLogin.Hint}; "
            + $"for a private CA, set {OldLogin.CaFileVariable}\nfix the cause, then run {Advice.Rerun}");
}
