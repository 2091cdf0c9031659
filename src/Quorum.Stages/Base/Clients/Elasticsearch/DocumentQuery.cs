using System.Text.Json.Nodes;

namespace Quorum.Base.Clients.Elasticsearch;

/// <summary>The fields to read for each document, in addition to its id.</summary>
internal enum DocumentPart
{
    Source,
    Version,
    VersionAndSource,
    SequenceNumber,

    /// <summary>From 9.2 on, a search leaves vectors out of the source unless it asks for them.</summary>
    VersionAndSourceWithVectors,
}

/// <summary>A search for all documents of an index.</summary>
/// <param name="Shards">The shards to search, or null for all shards.</param>
internal sealed record DocumentQuery(string Index, DocumentPart Part = DocumentPart.Source, int[]? Shards = null)
{
    public static string Preference(IEnumerable<int> shards) => $"preference={Uri.EscapeDataString($"_shards:{string.Join(',', shards)}")}";

    public string Path(params string[] parameters)
    {
        string[] all = Shards is null ? parameters : [.. parameters, Preference(Shards)];
        return $"/{Uri.EscapeDataString(Index)}/_search?{string.Join('&', all)}".TrimEnd('?');
    }

    public JsonObject Body(int size)
    {
        var body = new JsonObject { ["size"] = size, ["sort"] = new JsonArray("_doc") };
        if (Part != DocumentPart.Source) body["version"] = true;
        if (Part is DocumentPart.Version or DocumentPart.SequenceNumber) body["_source"] = false;
        if (Part == DocumentPart.SequenceNumber) body["seq_no_primary_term"] = true;
        if (Part == DocumentPart.VersionAndSourceWithVectors) body["_source"] = new JsonObject { ["exclude_vectors"] = false };

        return body;
    }
}
