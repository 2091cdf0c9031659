using Quorum.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Snapshots;

/// <summary>What one restored index holds, and what that was compared with.</summary>
/// <param name="Against">Null when there was nothing to compare with.</param>
public sealed record RestoreProof(string Index, IndexDigest Digest, string? Against, bool Same)
{
    /// <summary>Read for checksums in one restore. Further indices are only counted, unless the snapshot has their checksum.</summary>
    private const long MostDocuments = 1_000_000;

    /// <summary>It is known to differ from what the snapshot should hold.</summary>
    public bool Fails { get; init; }

    public static async Task<IReadOnlyList<RestoreProof>> ReadAsync(
        ElasticsearchClient client, RestorePlan plan, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var closed = (await client.IndexSettingsAsync(cancellation)).Where(index => index.IsClosed).Select(index => index.Name);
        var readable = (await client.ShardsAsync(cancellation)).Where(copy => copy.Primary).GroupBy(copy => copy.Index)
            .Where(index => index.All(copy => copy.Serves)).Select(index => index.Key).Except(closed).ToHashSet();
        var (proofs, left) = (new List<RestoreProof>(), MostDocuments);
        foreach (var index in plan.Indices)
        {
            progress.Report(new("proof", "reading", (double)proofs.Count / plan.Indices.Count, index.As));
            var noted = SnapshotChecksums.Noted(plan.Snapshot, index.Name);
            var most = noted is null ? Math.Min(left, IndexDigest.MostDocuments) : IndexDigest.MostDocuments;
            var digest = await IndexDigest.ReadUpToAsync(client, index.As, most, cancellation);
            if (digest.Count <= most) left -= digest.Count;
            if (noted is not null)
            {
                var same = noted == SnapshotChecksums.Text(digest);
                proofs.Add(new(index.As, digest, $"the original at the snapshot{(same ? "" : $" ({noted})")}", same) { Fails = !same });
            }
            else if (plan.Request is { From: null, Prefix: not "" } && readable.Contains(index.Name))
            {
                var live = await IndexDigest.ReadUpToAsync(client, index.Name, most, cancellation);
                var since = live == digest ? "" : $" ({live.Count} documents), which may have been written to since";
                proofs.Add(new(index.As, digest, $"{index.Name} now{since}", live == digest));
            }
            else proofs.Add(new(index.As, digest, null, Same: false));
        }
        return proofs;
    }

    public static string Summary(IReadOnlyList<RestoreProof> proofs) => $"{proofs.Sum(proof => proof.Digest.Count)} documents; indices: "
        + string.Join(", ", proofs.CountBy(proof => proof switch
        {
            { Against: null } => "with no original to compare with",
            { Same: false } => "unlike the original",
            { Digest.Sha256: "" } => "with the original's count",
            _ => "with the original's checksum",
        }).Select(kind => $"{kind.Value} {kind.Key}"));

    public override string ToString() =>
        $"{Digest.Count} documents, {(Digest.Sha256 == "" ? "too many for a checksum" : $"checksum {Digest.ShortSha256}")}; "
        + (Against is null ? "no original to compare with" : $"{(Same ? "the same as" : "differs from")} {Against}");
}
