using System.Net;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Docker;
using Quorum.Foundation;

namespace Quorum.Features.Images;

/// <summary>
/// Checks that an image's publisher signed its digest, as <c>cosign verify</c> does. The signature is beside the image, the key is on the
/// publisher's own site: who controls only the registry cannot replace both.
/// </summary>
internal sealed class ImageSignature(HttpClient http, PublicRegistry registry, string keyAddress)
{
    public const string Rule = "base-signature";

    /// <summary>Registry → its publisher's key.</summary>
    public static readonly IReadOnlyDictionary<string, string> Publishers = new Dictionary<string, string>
    {
        ["docker.elastic.co"] = "https://artifacts.elastic.co/cosign.pub", // signs since 8.8.0
    };

    private const string Annotation = "dev.cosignproject.cosign/signature";

    /// <exception cref="StageException">There is no signature, or none of them is the publisher's for this digest.</exception>
    public async Task RequireAsync(string repository, string digest, CancellationToken cancellation)
    {
        using var key = ECDsa.Create();
        key.ImportFromPem(await http.GetStringAsync(new Uri(keyAddress), cancellation));
        foreach (var (payload, signature) in await SignaturesAsync(repository, digest, cancellation))
        {
            if (
                key.VerifyData(payload, signature, HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence)
                && Signs(payload, digest))
                return;
        }
        throw new StageException(
            $"The registry's {repository}@{digest} is not signed by the key published at {keyAddress}: "
                + "it may not be the publisher's image.",
            $"contact the publisher, or pin the image anyway with --skip-rules {Rule}");
    }

    private async Task<IReadOnlyList<(byte[] Payload, byte[] Signature)>> SignaturesAsync(
        string repository, string digest, CancellationToken cancellation)
    {
        using var answer = await registry.SendAsync(
            HttpMethod.Get, $"{repository}/manifests/{digest.Replace(':', '-')}.sig", cancellation);
        if (answer.StatusCode == HttpStatusCode.NotFound) return [];
        answer.EnsureSuccessStatusCode();
        var layers = JsonNode.Parse(await answer.Content.ReadAsStringAsync(cancellation))?["layers"]?.AsArray() ?? [];
        var found = new List<(byte[], byte[])>();
        foreach (var layer in layers)
        {
            if ((string?)layer?["annotations"]?[Annotation] is not { } signature) continue;
            using var blob = await registry.SendAsync(HttpMethod.Get, $"{repository}/blobs/{layer["digest"]}", cancellation);
            var payload = await blob.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync(cancellation);
            found.Add((payload, Convert.FromBase64String(signature)));
        }
        return found;
    }

    private static bool Signs(byte[] payload, string digest) =>
        JsonSerializer.Deserialize<JsonNode>(payload)?["critical"] is { } critical
        && (string?)critical["type"] == "cosign container image signature"
        && (string?)critical["image"]?["docker-manifest-digest"] == digest;
}
