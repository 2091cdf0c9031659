using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots;
using Quorum.Features.Snapshots.Choice;
using Quorum.Foundation;

namespace Quorum.Operations.Restore.Steps;

/// <summary>The document count and checksum of a restored index, and the result of comparing them with the original.</summary>
/// <param name="Against">Describes what the restored index was compared with. Null if no original was available.</param>
internal sealed record RestoreProof(string Index, IndexDigest Digest, string? Against, bool Same)
{
    /// <summary>
    /// The maximum number of documents that one restore reads to compute checksums. Beyond this limit, an index is verified by its document
    /// count alone, unless the snapshot's metadata has a checksum for that index.
    /// </summary>
    private const long MaxDocuments = 1_000_000;

    /// <summary>True when the index is known to differ from what the snapshot should hold.</summary>
    public bool Fails { get; init; }

    /// <summary>Verifies the indices that still exist. The caller must name the others.</summary>
    internal static async Task<IReadOnlyList<RestoreProof>> ReadExistingAsync(
        ElasticsearchClient client, RestorePlan plan, IProgress<StageProgress> progress, CancellationToken cancellation,
        long maxDocuments = MaxDocuments)
    {
        var readable = await ReadableIndicesAsync(client, cancellation);
        var reader = new IndexDigests(client, ReportReading, cancellation);
        var recorded = plan.Indices.ToDictionary(index => index.As, index => SnapshotChecksums.Noted(plan.Snapshot, index.Name));
        var digests = await reader.ReadAsync([.. recorded.Keys], index => recorded[index] is not null, maxDocuments);
        var existing = plan.Indices.Where(index => digests.ContainsKey(index.As)).ToList();

        // An original needs a checksum exactly if its copy has one.
        var mayCompareWithLive = plan.Request is { From: null, Prefix: not "" };
        var copyDigests = existing.Where(index => mayCompareWithLive && recorded[index.As] is null && readable.Contains(index.Name))
            .ToDictionary(index => index.Name, index => digests[index.As]);
        var liveDigests = await reader.ReadAsync([.. copyDigests.Keys], original => copyDigests[original].Sha256 != "");
        return existing.ConvertAll(ProofOf);

        void ReportReading(string index, double done) => progress.Report(new("verification", "reading", done, index));

        RestoreProof ProofOf(RestoredIndex index)
        {
            var digest = digests[index.As];
            if (recorded[index.As] is { } checksum) return CompareWithRecorded(index, digest, checksum);

            return liveDigests.TryGetValue(index.Name, out var live)
                ? CompareWithLive(index, digest, live)
                : new(index.As, digest, Against: null, Same: false);
        }
    }

    public static string Summary(IReadOnlyList<RestoreProof> proofs)
    {
        var documents = proofs.Sum(proof => proof.Digest.Count);
        var verdicts = proofs.CountBy(VerdictOf).Select(verdict => $"{Words.Count(verdict.Value, "index", "indices")} {verdict.Key}");
        return $"{Words.Count(documents, "document")}; {Words.List(verdicts)}";
    }

    public override string ToString()
    {
        var checksum = Digest.Sha256 == "" ? "too many for a checksum" : $"checksum {Digest.ShortSha256}";
        var relation = Same ? "the same as" : "differs from";
        var comparison = Against is null ? "no original to compare with" : $"{relation} {Against}";
        return $"{Words.Count(Digest.Count, "document")}, {checksum}; {comparison}";
    }

    /// <summary>Returns the open indices whose primary shards are all active.</summary>
    private static async Task<HashSet<string>> ReadableIndicesAsync(
        ElasticsearchClient client, CancellationToken cancellation)
    {
        var settings = await client.IndexSettingsAsync(cancellation);
        var closed = settings.Where(index => index.IsClosed).Select(index => index.Name);

        var shards = await client.ShardsAsync(cancellation);
        return shards
            .Where(copy => copy.Primary)
            .GroupBy(copy => copy.Index)
            .Where(primaries => primaries.All(copy => copy.Serves))
            .Select(primaries => primaries.Key)
            .Except(closed)
            .ToHashSet();
    }

    private static RestoreProof CompareWithRecorded(RestoredIndex index, IndexDigest digest, string recorded)
    {
        var same = recorded == SnapshotChecksums.Text(digest);
        var difference = same ? "" : $" (its document count and checksum were {recorded})";
        return new(index.As, digest, $"the original at the time of the snapshot{difference}", same) { Fails = !same };
    }

    private static RestoreProof CompareWithLive(RestoredIndex index, IndexDigest digest, IndexDigest live)
    {
        var same = live == digest;
        var difference = same ? "" : $" ({Words.Count(live.Count, "document")}), which may have been written to since the snapshot";
        return new(index.As, digest, $"the live index {index.Name}{difference}", same);
    }

    private static string VerdictOf(RestoreProof proof) => proof switch
    {
        { Against: null } => "counted only, because there is no saved checksum or live original to compare with",
        { Same: false } => "different from the original",
        { Digest.Sha256: "" } => "with the original's document count",
        _ => "with the original's checksum",
    };
}
