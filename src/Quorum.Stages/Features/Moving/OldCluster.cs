using System.Text.Json.Nodes;
using Quorum.Clients.Elasticsearch;
using Quorum.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Features.Moving;

/// <summary>An index as the old cluster has it now.</summary>
internal sealed record OldIndex(string Name, IndexDefinition Definition, JsonObject Aliases)
{
    public IndexSettings Settings =>
        new(Name, Definition.Settings.ToDictionary(setting => setting.Key, setting => $"{setting.Value}"));
}

/// <summary>The cluster that the data leaves. It gets only GET requests, and none for a document.</summary>
internal sealed class OldCluster(Uri address, Func<string, string?> variable, IClock clock) : IDisposable
{
    private readonly HttpClient _http = OldLogin.Connect(variable);

    private ElasticsearchClient Client => field ??= new(_http, [address], clock: clock);

    public Task<Dictionary<string, OldIndex>> IndicesAsync(MoveRequest request, CancellationToken cancellation) =>
        AskAsync(async () =>
        {
            var root = await Client.DefinitionsAsync("/", cancellation);
            if ($"{root?["version"]?["distribution"]}" == "opensearch") throw MoveSnapshot.OfOpenSearch(address.Authority);

            var all = await Client.DefinitionsAsync("/*,-.*?flat_settings=true&expand_wildcards=all", cancellation);
            if (all is null || root?["version"] is null) throw Unreadable("it does not answer as Elasticsearch does");

            var meant = all.Where(index => request.Means(index.Key) && index.Value!["data_stream"] is null);
            return meant.ToDictionary(index => index.Key, index => Read(index.Key, index.Value!));
        });

    public Task<ILookup<string, ShardFacts>> PrimariesAsync(CancellationToken cancellation) =>
        AskAsync(() => Client.PrimaryFactsAsync(cancellation));

    public void Dispose() => _http.Dispose();

    private static OldIndex Read(string name, JsonNode index)
    {
        return new(name, new(Part("mappings"), Part("settings")), Part("aliases"));

        JsonObject Part(string part) => index[part] as JsonObject ?? [];
    }

    private async Task<T> AskAsync<T>(Func<Task<T>> ask)
    {
        try
        {
            return await ask();
        }
        catch (ElasticsearchException e)
        {
            throw Unreadable(e.Message);
        }
    }

    private StageException Unreadable(string why) => new(
        $"The old cluster at {address.Authority} cannot be read: {why}",
        $"{OldLogin.Hint}, and a private CA into {OldLogin.CaFile}\ncheck these and the address, then {Advice.Again}");
}
