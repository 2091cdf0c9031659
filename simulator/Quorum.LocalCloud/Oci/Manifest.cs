using System.Text.Json;
using System.Text.Json.Nodes;

namespace Quorum.LocalCloud.Oci;

/// <summary>Reference to content from a manifest.</summary>
/// <param name="Urls">A layer with addresses of its own is never pushed.</param>
internal sealed record Descriptor(
    string MediaType, string Digest, long Size, IReadOnlyList<string>? Urls = null, JsonObject? Platform = null);

/// <summary>What the registry needs to know of a manifest or index; the bytes themselves are kept as they came.</summary>
/// <param name="Config">Null on an index.</param>
/// <param name="Manifests">Null on an image.</param>
internal sealed record Manifest(
    int SchemaVersion, string? MediaType = null, Descriptor? Config = null, IReadOnlyList<Descriptor>? Layers = null,
    IReadOnlyList<Descriptor>? Manifests = null, Descriptor? Subject = null, string? ArtifactType = null)
{
    public const string OciImage = "application/vnd.oci.image.manifest.v1+json", OciIndex = "application/vnd.oci.image.index.v1+json";

    private const string DockerImage = "application/vnd.docker.distribution.manifest.v2+json",
        DockerList = "application/vnd.docker.distribution.manifest.list.v2+json";

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    public static bool IsIndex(string? mediaType) => mediaType is OciIndex or DockerList;

    /// <summary>Blobs of an image or manifests of an index that must be in the repository.</summary>
    public IEnumerable<Descriptor> References => Manifests ?? Layers!.Where(layer => layer.Urls is not { Count: > 0 }).Prepend(Config!);

    /// <param name="contentType">Content-Type of the upload; null when there is none.</param>
    /// <exception cref="OciException">MANIFEST_INVALID with what is wrong.</exception>
    public static Manifest Parse(ReadOnlySpan<byte> content, string? contentType)
    {
        Manifest manifest;
        try
        {
            manifest = JsonSerializer.Deserialize<Manifest>(content, Json) ?? throw new JsonException("it is null");
        }
        catch (JsonException e)
        {
            throw OciException.ManifestInvalid("The manifest cannot be read: " + e.Message);
        }
        var type = manifest.MediaType ?? contentType ?? (manifest.Manifests is null ? OciImage : OciIndex);
        var wrong = manifest switch
        {
            { SchemaVersion: not 2 } => "schemaVersion must be 2; schema 1 manifests are not taken.",
            _ when contentType is not null && type != contentType =>
                $"The Content-Type {contentType} differs from the manifest's mediaType {type}.",
            _ when !IsIndex(type) && type is not (OciImage or DockerImage) => $"The media type {type} is not supported.",
            _ when IsIndex(type) && manifest is not { Manifests: not null, Config: null, Layers: null } =>
                "An index has manifests, and no config and no layers.",
            _ when !IsIndex(type) && manifest is not { Manifests: null, Config: not null, Layers: not null } =>
                "An image has a config and layers, and no manifests.",
            _ when manifest.References.Count() > RegistryLimits.MaxManifestEntries =>
                $"The manifest has more than {RegistryLimits.MaxManifestEntries} entries.",
            _ => manifest.References.FirstOrDefault(each => !Digest.IsOne(each.Digest)) is { } bad
                ? $"{bad.Digest} is not a sha256 digest."
                : null,
        };
        return wrong is null
            ? manifest with { MediaType = type, ArtifactType = manifest.ArtifactType ?? manifest.Config?.MediaType }
            : throw OciException.ManifestInvalid(wrong);
    }
}
