using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using Quorum.LocalCloud.Foundation;

namespace Quorum.LocalCloud.Oci;

/// <summary>A repository's tag mutability.</summary>
/// <param name="Mode">MUTABLE, IMMUTABLE, MUTABLE_WITH_EXCLUSION or IMMUTABLE_WITH_EXCLUSION.</param>
/// <param name="Exclusions">Wildcard filters (<c>*</c> is any text): tags that behave the other way round.</param>
internal sealed record TagMutability(string Mode, IReadOnlyList<string> Exclusions)
{
    public static readonly IReadOnlyList<string> Modes = ["MUTABLE", "IMMUTABLE", "MUTABLE_WITH_EXCLUSION", "IMMUTABLE_WITH_EXCLUSION"];

    public bool IsImmutable(string tag) => Mode.StartsWith("IMMUTABLE", StringComparison.Ordinal) != Exclusions.Any(filter =>
        Regex.IsMatch(tag, "^" + Regex.Escape(filter).Replace(@"\*", ".*", StringComparison.Ordinal) + @"\z", RegexOptions.Singleline));
}

/// <summary>A repository with its settings. Read and changed only under the world's lock.</summary>
internal sealed class Repository
{
    public required string Name { get; init; }

    public required string Region { get; init; }

    public required DateTimeOffset CreatedAt { get; init; }

    public required TagMutability Mutability { get; set; }

    public bool ScanOnPush { get; set; }

    public string? KmsKey { get; init; }

    public string? LifecyclePolicy { get; set; }

    /// <summary>Blobs that were pushed or mounted into this repository: a blob of another repository is not visible here.</summary>
    [JsonIgnore] public HashSet<string> Blobs { get; } = new(StringComparer.Ordinal);

    /// <summary>By digest.</summary>
    [JsonIgnore] public Dictionary<string, Image> Images { get; } = new(StringComparer.Ordinal);

    /// <summary>Image tag → digest.</summary>
    [JsonIgnore] public SortedDictionary<string, string> Tags { get; } = new(StringComparer.Ordinal);

    public IEnumerable<string> TagsOf(string digest) => Tags.Where(t => t.Value == digest).Select(t => t.Key);

    /// <param name="reference">Tag or digest.</param>
    public Image? Resolve(string reference) => Images.GetValueOrDefault(Tags.GetValueOrDefault(reference, reference));
}

/// <summary>One manifest or index in a repository.</summary>
/// <param name="Size">Compressed bytes of config and layers; of the largest image for an index.</param>
/// <param name="References">Blobs (image) or manifests (index) it refers to.</param>
/// <param name="Scan">Null when it was not scanned.</param>
internal sealed record Image(
    string Digest, string MediaType, string? ArtifactType, string? Subject, int ManifestSize, long Size, DateTimeOffset PushedAt,
    IReadOnlyList<string> References, ImageScan? Scan);

/// <summary>A scan is complete at once and finds nothing.</summary>
internal sealed record ImageScan(DateTimeOffset At);

/// <summary>
/// The registry's repositories and images, on top of the blob store. ECR's API and the distribution protocol share it. Used under the
/// world's lock; a change is answered when it is on disk.
/// </summary>
internal sealed class RegistryStore : IEntryPart
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);
    private const string Settings = "repository", BlobKey = "blob", ImageKey = "image", TagKey = "tag";
    private readonly World _world;

    public RegistryStore(World world, BlobStore blobs)
    {
        (_world, Blobs) = (world, blobs);
        world.State.Add(this);
    }

    public BlobStore Blobs { get; }

    public string Name => "registry";

    public SortedDictionary<string, Repository> Repositories { get; } = new(StringComparer.Ordinal);

    /// <exception cref="OciException">NAME_UNKNOWN.</exception>
    public Repository this[string name] => Repositories.GetValueOrDefault(name) ?? throw OciException.NameUnknown(name);

    /// <summary>Its settings are new.</summary>
    public void Keep(Repository repository)
    {
        Repositories[repository.Name] = repository;
        Changed(Settings, repository.Name);
    }

    public void Delete(Repository repository)
    {
        var keys = Keys.ToList();
        Repositories.Remove(repository.Name);
        foreach (var key in keys.Except(Keys)) Changed(key);
    }

    /// <summary>Makes a blob that is in the blob store part of a repository.</summary>
    public void Link(string repository, string digest)
    {
        if (this[repository].Blobs.Add(digest)) Changed(BlobKey, repository, digest);
    }

    /// <summary>True when the blob was pushed or mounted into the repository and its bytes are there.</summary>
    public bool HasBlob(string repository, string digest) => this[repository].Blobs.Contains(digest) && Blobs.Length(digest) is not null;

    /// <summary>Takes a manifest: checks it, its references and the tag rules, then keeps bytes, image and tag together.</summary>
    /// <param name="reference">A tag, or the manifest's own digest.</param>
    /// <exception cref="OciException">Something is wrong with it.</exception>
    public Image Put(string name, byte[] content, string? contentType, string reference)
    {
        var repository = this[name];
        if (content.Length > RegistryLimits.MaxManifestBytes)
            throw OciException.SizeInvalid($"A manifest may have at most {RegistryLimits.MaxManifestBytes} bytes.");
        var digest = Digest.Of(content);
        var tag = Digest.IsOne(reference) ? null : reference;
        if (tag is null && reference != digest)
            throw new OciException(400, "DIGEST_INVALID", $"The manifest has the digest {digest}, not {reference} as stated.");
        if (tag is not null && !RegistryLimits.IsTag(tag)) throw new OciException(400, "TAG_INVALID", $"'{tag}' is not a tag.");
        var manifest = Manifest.Parse(content, contentType);
        if (tag is not null && repository.Tags.ContainsKey(tag) && repository.Mutability.IsImmutable(tag))
            throw new OciException(
                400, "TAG_INVALID",
                $"The image tag '{tag}' already exists in the '{name}' repository and cannot be overwritten because the repository is "
                    + "immutable.");
        if (!repository.Images.TryGetValue(digest, out var image))
        {
            var scanned = repository.ScanOnPush && !Manifest.IsIndex(manifest.MediaType);
            image = new(
                digest, manifest.MediaType!, manifest.ArtifactType, manifest.Subject?.Digest, content.Length, SizeOf(repository, manifest),
                _world.UtcNow, [.. manifest.References.Select(each => each.Digest)], scanned ? new(_world.UtcNow) : null);
            Blobs.Put(content);
            repository.Images.Add(digest, image);
            Changed(ImageKey, name, digest);
        }
        if (tag is null) return image;
        repository.Tags[tag] = digest;
        Changed(TagKey, name, tag);
        return image;
    }

    /// <summary>Removes one tag; the image goes with its last tag. A digest removes the image with all its tags.</summary>
    public void DeleteImage(Repository repository, string reference)
    {
        var digest = repository.Tags.GetValueOrDefault(reference, reference);
        foreach (var tag in digest == reference ? repository.TagsOf(digest).ToList() : [reference])
        {
            repository.Tags.Remove(tag);
            Changed(TagKey, repository.Name, tag);
        }
        if (repository.TagsOf(digest).Any()) return;
        repository.Images.Remove(digest);
        Changed(ImageKey, repository.Name, digest);
    }

    /// <summary>Blobs and manifests that some image refers to.</summary>
    public HashSet<string> Referenced() =>
        [.. Repositories.Values.SelectMany(r => r.Images.Values).SelectMany(image => image.References.Append(image.Digest))];

    public IEnumerable<string> Keys => Repositories.Values.SelectMany(r => r.Blobs.Select(b => $"{BlobKey} {r.Name} {b}")
        .Concat(r.Images.Keys.Select(i => $"{ImageKey} {r.Name} {i}"))
        .Concat(r.Tags.Keys.Select(t => $"{TagKey} {r.Name} {t}"))
        .Prepend($"{Settings} {r.Name}"));

    public void Write(string key, Utf8JsonWriter writer)
    {
        var words = key.Split(' ');
        var repository = Repositories.GetValueOrDefault(words[1]);
        JsonSerializer.Serialize<object?>(writer, words[0] switch
        {
            _ when repository is null => null,
            Settings => repository,
            BlobKey => true,
            ImageKey => repository.Images.GetValueOrDefault(words[2]),
            _ => repository.Tags.GetValueOrDefault(words[2]),
        }, Json);
    }

    public void Read(IReadOnlyList<KeyValuePair<string, JsonElement>> entries)
    {
        foreach (var (key, value) in entries)
        {
            if (key.Split(' ') is not [var kind, var name, .. var rest]) continue;
            if (kind == Settings) Repositories[name] = value.Deserialize<Repository>(Json)!;
            else if (kind == BlobKey) Repositories[name].Blobs.Add(rest[0]);
            else if (kind == ImageKey) Repositories[name].Images[rest[0]] = value.Deserialize<Image>(Json)!;
            else Repositories[name].Tags[rest[0]] = value.GetString()!;
        }
    }

    private void Changed(params ReadOnlySpan<string?> words) => _world.State.Changed(Name, string.Join(' ', words));

    private long SizeOf(Repository repository, Manifest manifest)
    {
        if (manifest.Manifests is { } parts)
            return parts
                .Select(part =>
                    repository.Images.GetValueOrDefault(part.Digest)?.Size ?? throw OciException.ManifestBlobUnknown(part.Digest))
                .DefaultIfEmpty().Max();
        foreach (var blob in manifest.References)
        {
            if (!HasBlob(repository.Name, blob.Digest)) throw OciException.ManifestBlobUnknown(blob.Digest);
            if (Blobs.Length(blob.Digest) is var length && length != blob.Size)
                throw OciException.ManifestInvalid($"{blob.Digest} has {length} bytes, the manifest says {blob.Size}.");
        }
        return manifest.Config!.Size + manifest.Layers!.Sum(layer => layer.Size);
    }
}
