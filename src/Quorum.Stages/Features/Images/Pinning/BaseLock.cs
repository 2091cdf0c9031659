using System.Text.RegularExpressions;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Features.Images.Pinning;

/// <summary>The digest that each base image is built from, so that a tag that moves upstream changes nothing here.</summary>
/// <param name="Images">By reference; one that ends with <c>*</c> is for all that begin so.</param>
internal sealed partial record BaseLock(Dictionary<string, LockedBase> Images)
{
    private const string FileName = "images/elasticsearch/base.lock.json", Pin = "PinBaseImage";

    /// <exception cref="StageException">The file is not JSON, or holds something that is not a digest.</exception>
    public static BaseLock Read(string root) => LockFile.Read<BaseLock>(root, FileName, Flaw, Pin) ?? new([]);

    /// <summary>The digest to build from, or null when the file says that there is none.</summary>
    /// <param name="requirePinned">
    /// True for an AWS account: an unpinned base image is refused. The embedded AWS accepts it, so that a fresh clone works offline.
    /// </param>
    /// <exception cref="StageException">It must be pinned and is not.</exception>
    public string? DigestOf(string reference, bool requirePinned) =>
        requirePinned && RefusalIfUnpinned(reference) is { } refusal ? throw refusal.ToException() : Find(reference)?.Digest;

    internal Problem? RefusalIfUnpinned(string reference)
    {
        var locked = Find(reference);
        if (locked?.Digest is not null) return null;

        return new(
            $"BaseImage {reference} has no digest in {FileName} ({locked?.Why ?? "the file has no entry for this image"}).",
            Advice.To(Pin).With("--base-image", reference));
    }

    private LockedBase? Find(string reference) => Images.GetValueOrDefault(reference)
        ?? Images.FirstOrDefault(pair => pair.Key.EndsWith('*') && reference.StartsWith(pair.Key[..^1], StringComparison.Ordinal)).Value;

    /// <summary>Says whether any version of this image is pinned.</summary>
    internal bool HasRepositoryOf(string reference)
    {
        var repository = reference[..(reference.LastIndexOf(':') + 1)];
        return Images.Keys.Any(image => image.StartsWith(repository, StringComparison.Ordinal));
    }

    /// <summary>Earlier releases pinned Elastic's own Kibana beside a mirror. That pin holds until the mirror's image has one.</summary>
    internal static QuorumSettings KibanaOf(QuorumSettings settings)
    {
        var kibana = settings.OfKibana;
        var official = settings.OfficialKibanaImage;
        if (kibana.BaseImage == official || settings.LocalKibanaImage is not null) return kibana;

        var pins = Read(settings.Root).Images;
        var keepsOfficial = pins.ContainsKey(official) && !pins.ContainsKey(kibana.BaseImage);
        return keepsOfficial ? kibana with { BaseImage = official } : kibana;
    }

    /// <summary>Replaces one entry and keeps the file sorted, so that a refresh changes few lines.</summary>
    public static void Write(string root, string reference, string digest, DateTimeOffset now)
    {
        var images = new SortedDictionary<string, LockedBase>(Read(root).Images, StringComparer.Ordinal)
        {
            [reference] = new(digest, $"{now:yyyy-MM-dd}", null),
        };
        LockFile.Write(root, FileName, new BaseLock(new Dictionary<string, LockedBase>(images)));
    }

    private static string? Flaw(BaseLock read) => read.Images is null ? "it has no \"images\"" : read.Images
        .Where(image => image.Value?.Digest is { } digest ? !Digest().IsMatch(digest) : string.IsNullOrWhiteSpace(image.Value?.Why))
        .Select(image => $"{image.Key} needs a digest (sha256: and 64 hexadecimal digits), or a \"why\" that explains why it has none")
        .FirstOrDefault();

    [GeneratedRegex(@"^sha256:[0-9a-f]{64}\z")]
    internal static partial Regex Digest();
}

/// <param name="Digest"><c>sha256:…</c> of the index or manifest, or null when nothing can be pinned.</param>
/// <param name="Pinned">Day of the lookup, yyyy-MM-dd.</param>
/// <param name="Why">Required when there is no digest.</param>
internal sealed record LockedBase(string? Digest, string? Pinned, string? Why);
