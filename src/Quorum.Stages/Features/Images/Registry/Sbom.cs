using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Docker;
using Quorum.Base.Input.Settings;
using Quorum.Features.Images.Content;
using Quorum.Foundation;

namespace Quorum.Features.Images.Registry;

/// <summary>
/// The image's SBOM as CycloneDX 1.6 JSON: base image, Elasticsearch, and each file that this repository adds. It does not list the
/// packages in the base image and is marked "incomplete"; the base image's publisher has an SBOM for those. The same image gives the same
/// bytes.
/// </summary>
internal static class Sbom
{
    public const string FileName = "sbom.cdx.json";

    private const string MediaType = "application/vnd.cyclonedx+json";

    /// <param name="repository">Its address, without scheme.</param>
    public static byte[] Create(QuorumSettings settings, BuiltImage image, string repository, string digest)
    {
        var (_, _, baseTag) = PublicRegistry.Split(settings.BaseImage);
        var subject = Component("container", "image", settings.RepositoryName, image.Tag, digest);
        subject["purl"] = $"pkg:oci/{settings.RepositoryName.Split('/')[^1]}@{Uri.EscapeDataString(digest)}"
            + $"?repository_url={Uri.EscapeDataString(repository)}&tag={image.Tag}";
        var basis = Component("container", "base-image", settings.BaseImage[..^(baseTag.Length + 1)], baseTag, image.BaseDigest);
        var product = Component("application", settings.Product, settings.Product, settings.ElasticsearchVersion, null);
        product["purl"] = $"pkg:generic/{settings.Product}@{settings.ElasticsearchVersion}";
        var files = image.Context.Entries.Where(entry => entry.Kind == ContextKind.File)
            .Select(entry => Component("file", $"file:{entry.Path}", entry.Path, null, entry.Content.Digest));
        var document = new JsonObject
        {
            ["bomFormat"] = "CycloneDX",
            ["specVersion"] = "1.6",
            ["serialNumber"] = $"urn:uuid:{new Guid(SHA256.HashData(Encoding.UTF8.GetBytes(digest)).AsSpan(0, 16))}",
            ["version"] = 1,
            ["metadata"] = new JsonObject
            {
                ["component"] = subject,
                ["properties"] = new JsonArray(new JsonObject { ["name"] = "quorum:platform", ["value"] = settings.Platform }),
            },
            ["components"] = new JsonArray([basis, product, .. files]),
            ["compositions"] = new JsonArray(
                new JsonObject { ["aggregate"] = "incomplete", ["assemblies"] = new JsonArray("base-image", settings.Product) }),
        };
        // Another format would change the document's digest.
        return Encoding.UTF8.GetBytes(document.ToJsonString(JsonFormats.HtmlEscaped) + "\n");
    }

    /// <summary>
    /// Tag of the attached document. Without one, the lifecycle rule for untagged manifests would delete it.
    /// </summary>
    public static string Tag(string digest) => digest.Replace(':', '-') + ".sbom";

    /// <summary>Attaches the document as the OCI specification 1.1 says: by a manifest whose subject is the image.</summary>
    /// <returns>True when it was attached, false when the same document was already there.</returns>
    public static async Task<bool> AttachAsync(OciRegistry registry, string digest, byte[] document, CancellationToken cancellation)
    {
        var empty = "{}"u8.ToArray();
        var manifest = new JsonObject
        {
            ["schemaVersion"] = 2,
            ["mediaType"] = MediaTypes.Manifest,
            ["artifactType"] = MediaType,
            ["config"] = OciRegistry.Descriptor(MediaTypes.Empty, empty),
            ["layers"] = new JsonArray(OciRegistry.Descriptor(MediaType, document)),
            ["subject"] = await registry.DescribeAsync(digest, cancellation),
        };
        var there = await registry.DescribeAsync(Tag(digest), cancellation);
        if ($"{there?["digest"]}" == OciRegistry.Digest(OciRegistry.Bytes(manifest))) return false;
        await registry.PutBlobAsync(new(empty), cancellation);
        await registry.PutBlobAsync(new(document), cancellation);
        await registry.PutManifestAsync(Tag(digest), manifest, cancellation);
        return true;
    }

    private static JsonObject Component(string type, string reference, string name, string? version, string? digest)
    {
        var component = new JsonObject { ["type"] = type, ["bom-ref"] = reference, ["name"] = name };
        if (version is not null) component["version"] = version;
        if (digest is not null)
            component["hashes"] = new JsonArray(new JsonObject { ["alg"] = "SHA-256", ["content"] = digest["sha256:".Length..] });
        return component;
    }
}
