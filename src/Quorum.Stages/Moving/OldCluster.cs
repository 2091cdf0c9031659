using Quorum.Clients.Elasticsearch;
using Quorum.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Moving;

/// <summary>The old cluster as it is now.</summary>
/// <param name="Indices">Those that the login may see.</param>
/// <param name="Primaries">Those of every index, whatever the login may see.</param>
internal sealed record OldState(IReadOnlyDictionary<string, IndexDescription> Indices, ILookup<string, ShardFacts> Primaries)
{
    public const string Created = "index.creation_date";

    public bool IsOpen(string index) => Indices.GetValueOrDefault(index) is { Definition.IsClosed: false };

    public bool HasLost(string index) => !Indices.ContainsKey(index) && !Primaries.Contains(index);

    /// <summary>A restore gives an index a new UUID, but keeps the time of its creation.</summary>
    /// <returns>Null when the old cluster has no index of that name, or another one.</returns>
    public IndexDescription? OriginalOf(IndexSettings copy) =>
        Indices.TryGetValue(copy.Name, out var original) && original.Definition[Created] == copy[Created] ? original : null;
}

/// <summary>The cluster that the data leaves. It gets only GET requests, and none for a document.</summary>
internal sealed class OldCluster(Uri address, Func<string, string?> variable, IClock clock) : IDisposable
{
    private readonly HttpClient _http = OldLogin.Connect(variable);

    private ElasticsearchClient Client => field ??= new(_http, [address], clock: clock);

    public Task<OldState> ReadAsync(MoveRequest request, CancellationToken cancellation) => AskAsync(async client =>
    {
        var root = await client.DefinitionsAsync("/", cancellation);
        if ($"{root?["version"]?["distribution"]}" == "opensearch") throw MoveSnapshot.OfOpenSearch(address.Authority);
        if (root?["version"] is null) throw Unreadable("it does not answer as Elasticsearch does");

        var indices = await client.DescribeIndicesAsync(names: null, cancellation);
        var meant = indices.Values.Where(index => request.Means(index.Name)).Select(index => index.Settings);
        return new OldState(indices, await client.PrimaryFactsAsync(meant, cancellation));
    });

    /// <exception cref="StageException">The old cluster has refused, or has not answered.</exception>
    public async Task<T> AskAsync<T>(Func<ElasticsearchClient, Task<T>> ask)
    {
        try
        {
            return await ask(Client);
        }
        catch (ElasticsearchException e)
        {
            throw Unreadable(e.Message);
        }
    }

    public void Dispose() => _http.Dispose();

    private StageException Unreadable(string why) => new(
        $"The old cluster at {address.Authority} cannot be read: {why}",
        $"{OldLogin.Hint}, and a private CA into {OldLogin.CaFile}\ncheck these and the address, then {Advice.Again}");
}
