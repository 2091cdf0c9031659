using System.Text.Json.Nodes;

namespace Quorum.Base.Clients.Elasticsearch.Client;

// This part reads aliases and data streams, and removes aliases.
internal sealed partial class ElasticsearchClient
{
    /// <summary>Appended to the name of a data stream, this selects its failure store.</summary>
    internal const string FailuresSelector = "::failures";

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

    /// <summary>Works like <see cref="DataStreamsAsync"/>, but also lists each failure store, as <c>STREAM::failures</c>.</summary>
    internal async Task<IReadOnlyDictionary<string, string[]>> StreamMembersAsync(CancellationToken cancellation)
    {
        var response = await GetAsync<WireResolved>(AllNamesPath, cancellation);
        var members = response.DataStreams.ToDictionary(stream => stream.Name, stream => stream.BackingIndices);
        var backing = members.Values.SelectMany(indices => indices).ToHashSet();
        var failureIndices = (response.Indices ?? []).Where(index => index.DataStream is not null && !backing.Contains(index.Name));
        foreach (var store in failureIndices.GroupBy(index => index.DataStream + FailuresSelector, index => index.Name))
            members[store.Key] = [.. store.Order(StringComparer.Ordinal)];
        return members;
    }

    /// <summary>Returns the indices of each alias, except those whose names begin with a dot.</summary>
    internal async Task<ILookup<string, AliasMember>> AliasMembersAsync(CancellationToken cancellation)
    {
        var indices = await GetAsync<Dictionary<string, WireAliases>>("/*,-.*/_alias?expand_wildcards=all", cancellation);
        return indices
            .SelectMany(index => index.Value.Aliases, (index, alias) => (Alias: alias.Key, Index: index.Key, alias.Value.IsWriteIndex))
            .ToLookup(each => each.Alias, each => new AliasMember(each.Index, each.IsWriteIndex));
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

    private sealed record WireResolved(List<WireAlias> Aliases, List<WireStream> DataStreams, List<WireMember>? Indices = null);

    private sealed record WireMember(string Name, string? DataStream = null);

    private sealed record WireAliases(Dictionary<string, WireAliasOptions> Aliases);

    private sealed record WireAliasOptions(bool? IsWriteIndex = null);

    private sealed record WireAlias(string Name, string[] Indices);

    private sealed record WireStream(string Name, string[] BackingIndices);
}
