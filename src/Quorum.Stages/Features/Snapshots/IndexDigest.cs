using System.Security.Cryptography;
using System.Text;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;

namespace Quorum.Features.Snapshots;

/// <summary>A checksum of an index's documents, for comparing two indices.</summary>
/// <param name="Sha256">Over the documents sorted by id, each with the hash of its source as stored; lower-case hexadecimal.</param>
internal sealed record IndexDigest(long Count, string Sha256)
{
    /// <summary>Comparing a larger index would take too long.</summary>
    public const long MostDocuments = 200_000;

    private const int ShortLength = 16;

    private static readonly TimeSpan BastionLimit = TimeSpan.FromMinutes(20);

    public string ShortSha256 => Sha256[..Math.Min(ShortLength, Sha256.Length)];

    /// <summary>All that was written so far. An index of more documents than <paramref name="most"/> gets an empty checksum.</summary>
    public static async Task<IndexDigest> ReadUpToAsync(ElasticsearchClient client, string index, long most, CancellationToken cancellation)
    {
        most = Math.Min(most, MostDocuments);
        // A new client learns from this answer which way its requests go.
        if (!client.UsesRunCommand) await client.RefreshAsync(index, cancellation);
        if (client.UsesRunCommand) return await OnTheBastionAsync(client, index, most, cancellation);
        var count = await client.CountAsync(index, cancellation);
        if (count > most) return new(count, "");
        return await client.ReadDocumentsAsync(new(index), SumAsync, cancellation);

        async Task<IndexDigest> SumAsync(IAsyncEnumerable<FoundDocument[]> pages) => Of(await pages
            .SelectMany(page => page)
            .Select(document => (document.Id, SHA256.HashData(Encoding.UTF8.GetBytes(document.Text))))
            .ToListAsync(cancellation));
    }

    /// <summary>Systems Manager keeps the output of a command, so the bastion makes the same sum with digest.py.</summary>
    private static Task<IndexDigest> OnTheBastionAsync(ElasticsearchClient client, string index, long most, CancellationToken cancellation)
    {
        var name = Uri.EscapeDataString(index);
        var job = new BastionJob("digest", new() { ["index"] = name, ["most"] = most }, BastionLimit);
        return client.RunJobAsync<IndexDigest>($"/{name}/checksum", job, cancellation);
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
