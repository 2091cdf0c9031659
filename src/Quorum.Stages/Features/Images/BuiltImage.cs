using System.Text.Json.Nodes;
using Quorum.Base.Clients.Registry;
using Quorum.Base.Input.Settings;
using Quorum.Features.Images.Content;

namespace Quorum.Features.Images;

/// <summary>What BuildImage hands to PushToEcr.</summary>
/// <param name="Tag">The content-addressed tag.</param>
/// <param name="Context">What went into it, for the SBOM.</param>
/// <param name="BaseDigest">Digest of the base image, null when unpinned.</param>
/// <param name="Parts">One image per platform. A single one is pushed without an index.</param>
internal sealed record BuiltImage(string Tag, BuildContext Context, string? BaseDigest, IReadOnlyList<ImagePart> Parts)
{
    /// <summary>Set when ECR has this tag already, so that nothing was built and nothing is pushed.</summary>
    public string? Digest { get; init; }

    /// <summary>Set when no Docker engine could build: PushToEcr then pushes this instead.</summary>
    public PackedContext? Packed { get; init; }

    /// <summary>Kibana's image; null when the cluster has no Kibana.</summary>
    internal BuiltImage? Kibana { get; init; }
}

/// <summary>The image of one platform.</summary>
/// <param name="Platform">E.g. <c>linux/arm64</c>.</param>
/// <param name="Tag">The content tag itself when there is one platform only.</param>
internal sealed record ImagePart(string Platform, string Repository, string Tag)
{
    /// <summary>
    /// Prefix of the tag of one platform's image. An engine cannot push by digest alone, and the content tag may only name the complete
    /// image: otherwise a run that ended between two platforms would look complete.
    /// </summary>
    public const string Prefix = LifecyclePolicy.PartPrefix;

    /// <summary>Its name in the engine.</summary>
    public string Name => $"{Repository}:{Tag}";

    /// <summary>E.g. <c>arm64</c>.</summary>
    public string Architecture => Platform.Split('/')[1];

    /// <summary>The images behind a content tag: one per platform, in a fixed order.</summary>
    public static IReadOnlyList<ImagePart> Of(QuorumSettings settings, string tag) =>
    [
        .. settings.Platforms.Select(platform => new ImagePart(
            platform,
            settings.RepositoryName,
            settings.Platforms.Count == 1 ? tag : $"{Prefix}{tag}-{platform.Replace('/', '-')}")),
    ];
}

/// <summary>
/// The build context as an image of one layer, pushed when no Docker engine can build. It cannot run. The embedded AWS's simulated nodes
/// read its labels and its <c>config/elasticsearch.yml</c>.
/// </summary>
/// <param name="Layer">An uncompressed tar archive, the same one that a Docker engine receives.</param>
internal sealed record PackedContext(FileContent Layer, IReadOnlyDictionary<string, string> Labels)
{
    /// <summary>
    /// Marks the image, so that the embedded AWS looks for the configuration where it is in the context, not where it is in a built image.
    /// </summary>
    private const string Label = "org.quorum.packed-context";

    /// <summary>The image configuration for one platform, as in the OCI image specification.</summary>
    /// <param name="layerDigest">Digest of <see cref="Layer"/>. The layer is not compressed, so this is also its diff id.</param>
    public JsonObject Configuration(string architecture, string layerDigest)
    {
        var labels = Labels.Append(new(Label, "true")).OrderBy(label => label.Key, StringComparer.Ordinal);
        return new()
        {
            ["architecture"] = architecture,
            ["os"] = "linux",
            ["config"] = new JsonObject
            {
                ["Labels"] = new JsonObject(labels.Select(label => KeyValuePair.Create(label.Key, (JsonNode?)label.Value))),
            },
            ["rootfs"] = new JsonObject { ["type"] = "layers", ["diff_ids"] = new JsonArray(layerDigest) },
            ["history"] = new JsonArray(new JsonObject { ["created_by"] = "Quorum: the build context, packed without a Docker engine" }),
        };
    }
}
