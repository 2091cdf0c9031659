using Quorum.Base.Clients.Docker;
using Quorum.Base.Input.Settings;
using Quorum.Features.Images.Pinning;
using Quorum.Foundation;

namespace Quorum.Features.Local;

/// <summary>Knows which base images the local cluster needs, and where each may be pulled from.</summary>
internal sealed class BaseImageProvider(QuorumSettings settings, LocalEngine engine)
{
    internal const string TestRegistry = "quorum.test/";

    public string KibanaToPull => settings.OfKibana.BaseImage;

    public async Task<bool> HasElasticsearchAsync(CancellationToken cancellation) =>
        await engine.FirstExistingImageAsync(settings.BaseImages, cancellation) is not null;

    /// <returns>Null when the engine has no image of Kibana.</returns>
    public Task<string?> FindKibanaAsync(CancellationToken cancellation) =>
        engine.FirstExistingImageAsync(new[] { settings.OfficialKibanaImage, KibanaToPull }.Distinct(), cancellation);

    /// <summary>
    /// Returns the reason why Quorum must not pull this image. For example, a Docker engine that is used for tests must not contact remote
    /// registries.
    /// </summary>
    /// <returns>Null when the image may be pulled.</returns>
    public async Task<string?> WhyPullIsForbiddenAsync(string image, CancellationToken cancellation)
    {
        if (image.StartsWith(TestRegistry, StringComparison.Ordinal)) return "test images are not published in any registry";
        if (IsOnLoopback(image)) return null;
        if (IsOnLoopback(settings.BaseImage)) return "BaseImage is in a registry on this machine, so Quorum contacts no other registry";

        var isForTests = await engine.HasImageWithPrefixAsync(TestRegistry, cancellation);
        if (!isForTests) return null;

        return $"the Docker engine appears to be used for Quorum's own tests, because it has images named {TestRegistry}*. "
            + "These tests must not contact remote registries, so Quorum pulls only from registries on this machine";
    }

    public async Task<PullResult> PullAsync(string image, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var whyNot = await WhyPullIsForbiddenAsync(image, cancellation);
        if (whyNot is not null) return PullResult.Failed(image, whyNot);

        var digest = BaseLock.Read(settings.Root).DigestOf(image, requirePinned: false);
        return await engine.PullAsync(image, digest, progress, cancellation);
    }

    private static bool IsOnLoopback(string image)
    {
        var registry = PublicRegistry.Split(image).Host;
        return LoopbackPush.IsLoopback(registry) || registry.Split(':')[0] == "localhost";
    }
}
