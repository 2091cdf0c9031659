using Amazon.ECR;
using Amazon.ECR.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Docker;
using Quorum.Base.Clients.Registry;
using Quorum.Foundation;

namespace Quorum.Features.Images.Registry;

/// <summary>Adds and removes the <c>keep-</c> tags that protect deployed images from the lifecycle policy.</summary>
internal sealed class ImageRetention(IAmazonECR ecr, string repository)
{
    /// <summary>With more kept images than this, unused ones are released. This many of the newest always stay.</summary>
    public const int KeptUnused = 10;

    private const int PageSize = 1000;
    private const int BatchSize = 100;
    private const string ClusterMark = "_for_";

    /// <summary>
    /// Clusters may share a repository, so a tag names its cluster, and only that one releases it. No cluster releases a tag without a
    /// name, as earlier releases wrote them: any other may run that image.
    /// </summary>
    internal string? Cluster { get; init; }

    /// <summary>Gives the image its <c>keep-</c> tag before anything runs it.</summary>
    /// <returns>True when the tag was added now.</returns>
    public async Task<bool> KeepAsync(ImageDetail image, string contentTag, CancellationToken cancellation)
    {
        var nameless = LifecyclePolicy.KeepTag(contentTag);
        var keep = Cluster is null ? nameless : $"{nameless}{ClusterMark}{Cluster}";
        if (KeepTags(image).Any(tag => tag == keep || tag == nameless)) return false;
        var kept = (await KeptAsync(cancellation)).Count;
        if (kept >= LifecyclePolicy.MaxKept)
            throw new StageException(
                $"Repository {repository} already keeps {kept} deployed images, the most that Quorum allows. "
                    + $"Each has a tag that starts with {LifecyclePolicy.KeepPrefix}, which protects it from ECR's lifecycle policy.",
                $"Remove that tag from old images that you no longer need. "
                    + $"Leave the tag on every image that a cluster runs now, or ran recently and may need for a rollback. "
                    + $"To remove a tag, run {TagRemoval}");
        var wanted = new BatchGetImageRequest
        {
            RepositoryName = repository,
            ImageIds = [new() { ImageDigest = image.ImageDigest }],
            AcceptedMediaTypes = [.. MediaTypes.Manifests],
        };
        var manifest = (await ecr.BatchGetImageAsync(wanted, cancellation)).Images[0];
        var tagged = new PutImageRequest
        {
            RepositoryName = repository,
            ImageManifest = manifest.ImageManifest,
            ImageManifestMediaType = manifest.ImageManifestMediaType,
            ImageTag = keep,
            ImageDigest = image.ImageDigest,
        };
        try
        {
            await ecr.PutImageAsync(tagged, cancellation);
        }
        catch (ImageAlreadyExistsException)
        {
            // Another run was faster, or the answer to our own call was lost.
        }

        return true;
    }

    /// <summary>
    /// Removes the <c>keep-</c> tag from images that nothing runs or could roll back to, oldest first. Their content tag stays.
    /// </summary>
    /// <param name="current">The image about to be rolled out.</param>
    /// <param name="inUse">
    /// Digests of running and rollback images; called only when there is something to release. Null when they are not all known: then
    /// nothing is released.
    /// </param>
    /// <returns>Tags released.</returns>
    public async Task<IReadOnlyList<string>> ReleaseAsync(
        string current, Func<CancellationToken, Task<IReadOnlyCollection<string>?>> inUse, CancellationToken cancellation)
    {
        var kept = await KeptAsync(cancellation);
        if (Releasable(kept, [current], Cluster).Count == 0 || await inUse(cancellation) is not { } digests) return [];
        var released = Releasable(kept, [.. digests, current], Cluster);
        foreach (var batch in released.Chunk(BatchSize))
        {
            var tags = batch.Select(tag => new ImageIdentifier { ImageTag = tag }).ToList();
            await ecr.BatchDeleteImageAsync(new() { RepositoryName = repository, ImageIds = tags }, cancellation);
        }

        return released;
    }

    internal static IReadOnlyList<string> Releasable(IEnumerable<ImageDetail> kept, IReadOnlyCollection<string> inUse, string? cluster) =>
    [
        .. kept.OrderByDescending(image => image.ImagePushedAt)
            .SelectMany(KeepTags, (image, tag) => (image.ImageDigest, Tag: tag))
            .Where(each => ClusterOf(each.Tag) == cluster)
            .Skip(KeptUnused)
            .Where(each => !inUse.Contains(each.ImageDigest))
            .Select(each => each.Tag),
    ];

    /// <summary>
    /// Returns a cluster's own <c>keep-</c> tags. The repository counts as shared unless it has some, and all other tags are those
    /// that come with a push.
    /// </summary>
    internal static (List<string> Own, bool IsShared) ShareOf(string cluster, List<string> tags)
    {
        string[] ofAPush = [LifecyclePolicy.ContentPrefix, LifecyclePolicy.PartPrefix, EcrRepository.MutableFilter.TrimEnd('*')];
        var own = tags.FindAll(tag => tag.StartsWith(LifecyclePolicy.KeepPrefix, StringComparison.Ordinal) && ClusterOf(tag) == cluster);
        var foreign = tags.Except(own).Where(tag => !ofAPush.Any(prefix => tag.StartsWith(prefix, StringComparison.Ordinal)));
        return (own, IsShared: own.Count == 0 || foreign.Any());
    }

    internal static string? ClusterOf(string tag) => tag.Split(ClusterMark) is [_, var cluster] ? cluster : null;

    private static IEnumerable<string> KeepTags(ImageDetail image) =>
        (image.ImageTags ?? []).Where(tag => tag.StartsWith(LifecyclePolicy.KeepPrefix, StringComparison.Ordinal));

    private async Task<IReadOnlyList<ImageDetail>> KeptAsync(CancellationToken cancellation) =>
        (await TaggedAsync(cancellation)).FindAll(image => KeepTags(image).Any());

    internal async Task<List<ImageDetail>> TaggedAsync(CancellationToken cancellation)
    {
        var pages = await Pages.ReadAllAsync(token => ecr.DescribeImagesAsync(RequestFor(token), cancellation), page => page.NextToken);
        return [.. pages.SelectMany(page => page.ImageDetails ?? [])];

        DescribeImagesRequest RequestFor(string? token) => new()
        {
            RepositoryName = repository,
            Filter = new() { TagStatus = TagStatus.TAGGED },
            MaxResults = PageSize,
            NextToken = token,
        };
    }

    private ShellCommand TagRemoval =>
        ShellCommand.Of($"aws ecr batch-delete-image --repository-name {repository} --image-ids imageTag={LifecyclePolicy.KeepPrefix}…");
}
