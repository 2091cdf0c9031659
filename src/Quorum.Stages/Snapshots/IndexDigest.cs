using System.Security.Cryptography;
using System.Text;
using Quorum.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Snapshots;

/// <summary>A checksum of an index's documents, for comparing two indices.</summary>
/// <param name="Sha256">Over the documents sorted by id, each with the hash of its source as stored; lower-case hexadecimal.</param>
public sealed record IndexDigest(long Count, string Sha256)
{
    /// <summary>Comparing a larger index would take too long.</summary>
    public const long MostDocuments = 200_000;

    private const int PageSize = 500, ShortLength = 16;

    public string ShortSha256 => Sha256[..Math.Min(ShortLength, Sha256.Length)];

    /// <summary>All that was written so far. An index of more documents than <paramref name="most"/> gets an empty checksum.</summary>
    public static async Task<IndexDigest> ReadUpToAsync(ElasticsearchClient client, string index, long most, CancellationToken cancellation)
    {
        await client.RefreshAsync(index, cancellation);
        var count = await client.CountAsync(index, cancellation);
        return count > most ? new(count, "") : await ReadAsync(client, index, cancellation);
    }

    public static async Task<IndexDigest> ReadAsync(ElasticsearchClient client, string index, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(client);
        var documents = new List<(string Id, byte[] Source)>();
        await foreach (var document in client.AllDocumentsAsync(index, PageSize, cancellation))
        {
            if (documents.Count == MostDocuments)
                throw new StageException(
                    $"Index {index} has more than {MostDocuments} documents.",
                    $"choose a smaller one: {Advice.To("RestoreDrill").With("--drill-index", "NAME")}");
            documents.Add((document.Id, SHA256.HashData(Encoding.UTF8.GetBytes(document.Text))));
        }

        return Of(documents);
    }

    /// <summary>Independent of the documents' order.</summary>
    internal static IndexDigest Of(List<(string Id, byte[] Source)> documents)
    {
        documents.Sort((one, other) => string.CompareOrdinal(one.Id, other.Id));
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Span<byte> length = stackalloc byte[sizeof(int)];
        foreach (var (id, source) in documents)
        {
            var name = Encoding.UTF8.GetBytes(id);
            System.Buffers.Binary.BinaryPrimitives.WriteInt32LittleEndian(length, name.Length);
            hash.AppendData(length);
            hash.AppendData(name);
            hash.AppendData(source);
        }

        return new(documents.Count, Convert.ToHexStringLower(hash.GetHashAndReset()));
    }
}
