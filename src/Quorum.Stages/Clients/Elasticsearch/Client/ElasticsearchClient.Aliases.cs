using System.Text.Json.Nodes;

namespace Quorum.Elasticsearch;

// This part reads aliases and data streams, and removes aliases.
public sealed partial class ElasticsearchClient
{
    private const string AllNamesPath = "/_resolve/index/*?expand_wildcards=all";

    /// <summary>Returns the indices and data streams of each alias.</summary>
    internal async Task<IReadOnlyDictionary<string, string[]>> AliasesAsync(CancellationToken cancellation)
    {
        var response = await GetAsync<WireResolved>(AllNamesPath, cancellation);

        // For an alias of a data stream, Elasticsearch lists the backing indices instead of the stream.
        var streamOf = new Dictionary<string, string>();
        foreach (var stream in response.DataStreams)
        {
            foreach (var index in stream.BackingIndices) streamOf[index] = stream.Name;
        }

        return response.Aliases.ToDictionary(
            alias => alias.Name,
            alias => alias.Indices.Select(index => streamOf.GetValueOrDefault(index, index)).Distinct().ToArray());
    }

    /// <summary>Returns the backing indices of each data stream, with its write index last.</summary>
    internal async Task<IReadOnlyDictionary<string, string[]>> DataStreamsAsync(CancellationToken cancellation)
    {
        var response = await GetAsync<WireResolved>(AllNamesPath, cancellation);
        return response.DataStreams.ToDictionary(stream => stream.Name, stream => stream.BackingIndices);
    }

    /// <summary>Removes the aliases from an index or a data stream atomically.</summary>
    internal Task RemoveAliasesAsync(string index, IEnumerable<string> aliases, CancellationToken cancellation)
    {
        var actions = aliases.Select(alias => new JsonObject
        {
            ["remove"] = new JsonObject { ["index"] = index, ["alias"] = alias },
        });
        return ChangeAliasesAsync(actions, cancellation);
    }

    private sealed record WireResolved(List<WireAlias> Aliases, List<WireStream> DataStreams);

    private sealed record WireAlias(string Name, string[] Indices);

    private sealed record WireStream(string Name, string[] BackingIndices);
}
