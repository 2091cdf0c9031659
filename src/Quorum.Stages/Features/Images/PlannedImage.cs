using Quorum.Base.Clients.Docker;
using Quorum.Base.Clients.Registry;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Features.Images.Config;
using Quorum.Features.Images.Content;
using Quorum.Features.Images.Kibana;
using Quorum.Features.Images.Pinning;
using Quorum.Foundation;

namespace Quorum.Features.Images;

/// <summary>The image that this checkout would build: its source folder, its tag, and whether the registry has it.</summary>
internal sealed class PlannedImage(StageContext context, QuorumSettings settings)
{
    // The tag is cached, because the previews of three stages need it.
    private string? _tag;

    public PlannedImage(StageContext context) : this(context, context.Settings)
    {
    }

    /// <summary>Quorum's settings for building this image. For Kibana, they specify Kibana's image folder and base image.</summary>
    public QuorumSettings Settings => settings;

    /// <summary>The image's folder, read once.</summary>
    /// <exception cref="StageException">The folder's content is invalid.</exception>
    public ImageSource Source => field ??= settings.AreOfKibana ? KibanaSource.Read(settings) : context.ImageSource;

    /// <summary>Kibana's image, or null when the cluster has no Kibana.</summary>
    public PlannedImage? Kibana =>
        field ??= settings is { Kibana: true, AreOfKibana: false } ? new(context, BaseLock.KibanaOf(settings)) : null;

    public static ImageSource ReadSource(QuorumSettings settings)
    {
        var slots = settings.Infra.Slots;
        var largest = slots.Select(slot => slot.InstanceType).MaxBy(TaskDefinitionSpec.MemoryMiB)!;

        // A node group's own heap size overrides the image's heap size, so the image's heap need not fit that group's instances.
        var typesUsingImageHeap = slots.Where(slot => slot.HeapMiB is null).Select(slot => slot.InstanceType);
        var smallest = TaskDefinitionSpec.Smallest(typesUsingImageHeap.DefaultIfEmpty(largest));

        var allHaveRoles = slots.All(slot => slot.Roles.Count > 0);
        var nodes = new PlannedNodes(smallest, TaskDefinitionSpec.MemoryMiB(smallest), allHaveRoles)
        {
            UseImagesHeap = typesUsingImageHeap.Any(),
            DataSlots = [.. slots.Where(slot => slot.HoldsData)],
            ReindexFrom = settings.Cloud == CloudKind.Aws ? settings.Infra.ReindexFrom : null,
        };
        return ImageSource.Read(settings, nodes);
    }

    public string Name(string tag) => $"{settings.RepositoryName}:{tag}";

    /// <summary>
    /// The error for base images that are not pinned to a digest. Null if all are pinned, and always null on the embedded AWS.
    /// </summary>
    internal StageException? MissingPinError
    {
        get
        {
            var pins = BaseLock.Read(settings.Root);
            var bases = new[] { this, Kibana }.OfType<PlannedImage>().Select(image => image.Settings.BaseImage);
            return settings.Cloud == CloudKind.Aws ? Problem.ToException(bases.Select(pins.RefusalIfUnpinned)) : null;
        }
    }

    /// <summary>Returns the tag for the current files and settings, and the image's digest if the registry has that tag.</summary>
    /// <exception cref="StageException">The files or settings are invalid.</exception>
    public async Task<(string Tag, string? Digest)> FindInRegistryAsync(CancellationToken cancellation)
    {
        _tag ??= await TagAsync(cancellation, mustBePinned: settings.Cloud == CloudKind.Aws);
        return (_tag, await DigestAsync(_tag, cancellation));
    }

    /// <summary>Returns the digest of the image with this tag, or null if the registry does not have the tag.</summary>
    public async Task<string?> DigestAsync(string tag, CancellationToken cancellation)
    {
        var image = await new EcrRepository(context.Aws.Ecr, settings).ImageAsync(tag, cancellation);
        return image?.ImageDigest;
    }

    /// <summary>Returns the tag for the current files and settings, without querying ECR.</summary>
    /// <param name="mustBePinned">Whether the base image must be pinned to a digest.</param>
    public async Task<string> TagAsync(CancellationToken cancellation, bool mustBePinned = false)
    {
        using var input = await ReadAsync(mustBePinned, cancellation);
        return input.Image.Tag;
    }

    public async Task<ImageInput> ReadAsync(bool mustBePinned, CancellationToken cancellation)
    {
        var files = Source.Context;
        var baseDigest = BaseLock.Read(settings.Root).DigestOf(settings.BaseImage, mustBePinned);
        var arguments = ImageSource.Arguments(settings, baseDigest);

        // With the embedded AWS, the image tag depends on whether a Docker engine is available: without an engine, Quorum creates a
        // placeholder image for simulated nodes. With real AWS, the tag is computed without contacting Docker.
        var (engine, whyNoEngine) = settings.OnThisMachine
            ? await new EngineFinder().FindAsync(settings, cancellation)
            : (null, null);

        var platforms = string.Join('+', settings.Platforms);
        var tag = ContentTag.Compute(files, arguments, baseDigest, platforms, packed: whyNoEngine is not null);
        return new(new(tag, files, baseDigest, ImagePart.Of(settings, tag)), arguments, engine, whyNoEngine);
    }
}

/// <summary>Everything that goes into one build of an image.</summary>
/// <param name="Engine">The Docker engine, if one was looked up to compute the tag.</param>
/// <param name="WhyNoEngine">Why no Docker engine can build the image, in which case the files are only packed for simulated nodes. Null
/// for a real build.</param>
internal sealed record ImageInput(
    BuiltImage Image, Dictionary<string, string> Arguments, DockerEngine? Engine, string? WhyNoEngine) : IDisposable
{
    public void Dispose() => Engine?.Dispose();
}
