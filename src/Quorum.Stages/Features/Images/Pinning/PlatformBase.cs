using System.Text.Json;
using Quorum.Base.Clients.Docker;
using Quorum.Features.Images.Registry;
using Quorum.Foundation;

namespace Quorum.Features.Images.Pinning;

/// <summary>
/// Finds one platform's image in a pinned base image. Docker's classic image store binds a digest to a single image, so a second
/// platform cannot be pulled by the digest of the index that lists both.
/// </summary>
internal sealed class PlatformBase(HttpClient http, DockerLogins logins)
{
    private const string BaseImageArgument = "BASE_IMAGE";

    /// <summary>
    /// An engine may already have the image while the registry is unreachable, so the lookup must not delay its build much.
    /// </summary>
    private static readonly TimeSpan LookupTimeout = TimeSpan.FromSeconds(15);

    /// <summary>Returns the build arguments for the engine. The image's tag stays a hash of the original arguments.</summary>
    /// <returns>The same arguments if the base image is not pinned, is no index, or cannot be read.</returns>
    public async Task<Dictionary<string, string>> ArgumentsForAsync(
        ImagePart part, Dictionary<string, string> arguments, CancellationToken cancellation)
    {
        if (arguments[BaseImageArgument].Split('@') is not [var image, var indexDigest]) return arguments;

        var index = await TryReadIndexAsync(image, indexDigest, cancellation);
        var manifest = index?.Manifests?.FirstOrDefault(each => each?.Platform == new Platform("linux", part.Architecture));
        if (manifest?.Digest is not { } digest || !BaseLock.Digest().IsMatch(digest)) return arguments;

        return new(arguments) { [BaseImageArgument] = $"{image}@{digest}" };
    }

    private async Task<ImageIndex?> TryReadIndexAsync(string image, string digest, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(LookupTimeout);
        try
        {
            var (host, name, _) = PublicRegistry.Split(image);
            var registry = new PublicRegistry(http, host, logins);
            using var response = await registry.SendAsync(HttpMethod.Get, $"{name}/manifests/{digest}", limit.Token);
            var body = await response.Content.ReadAsByteArrayAsync(limit.Token);

            // The pin holds for the platform's image only if this is the pinned index.
            var isPinned = OciRegistry.Digest(body) == digest;
            return isPinned ? JsonSerializer.Deserialize<ImageIndex>(body, JsonSerializerOptions.Web) : null;
        }
        catch (Exception failure) when (failure is HttpRequestException or JsonException or StageException or OperationCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            return null;
        }
    }

    private sealed record ImageIndex(IReadOnlyList<Manifest?>? Manifests);

    private sealed record Manifest(string? Digest, Platform? Platform);

    private sealed record Platform(string? Os, string? Architecture);
}
