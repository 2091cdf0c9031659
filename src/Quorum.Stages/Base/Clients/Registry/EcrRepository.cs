using Amazon.ECR;
using Amazon.ECR.Model;
using Quorum.Base.Input.Settings;

namespace Quorum.Base.Clients.Registry;

/// <summary>What PushToEcr hands to RollService.</summary>
/// <param name="RepositoryUri">E.g. <c>123456789012.dkr.ecr.us-east-1.amazonaws.com/quorum/elasticsearch</c>.</param>
/// <param name="Digest"><c>sha256:…</c>, confirmed by ECR; what the task definition names.</param>
internal sealed record PushedImage(string RepositoryUri, string Tag, string Digest)
{
    public string ByDigest => $"{RepositoryUri}@{Digest}";

    /// <summary>Kibana's image; null when the cluster has no Kibana.</summary>
    internal PushedImage? Kibana { get; init; }

    /// <summary>An upper limit for the heap that the image's JVM options set. Zero if they set none, and null if it is unknown.</summary>
    internal int? HeapMiB { get; init; }
}

/// <summary>The profile's repository in ECR.</summary>
internal sealed class EcrRepository(IAmazonECR ecr, QuorumSettings settings)
{
    /// <summary>SBOMs and signatures are kept under tags of this form, which must be mutable.</summary>
    public const string MutableFilter = "sha256-*";

    private static readonly ImageScanningConfiguration Scanning = new() { ScanOnPush = true };

    private static readonly List<ImageTagMutabilityExclusionFilter> Exclusions =
        [new() { Filter = MutableFilter, FilterType = ImageTagMutabilityExclusionFilterType.WILDCARD }];

    private readonly string _name = settings.RepositoryName;

    /// <summary>Creates the repository or corrects its settings. Compares first, so that a correct one costs only two reads.</summary>
    /// <returns>The repository's address and what was changed; empty when nothing was.</returns>
    public async Task<(string Uri, IReadOnlyList<string> Changes)> EnsureAsync(CancellationToken cancellation)
    {
        var changes = new List<string>();
        var repository = await FindAsync(cancellation);
        var isNew = repository is null;
        if (repository is null)
        {
            var request = new CreateRepositoryRequest
            {
                RepositoryName = _name,
                ImageTagMutability = ImageTagMutability.IMMUTABLE_WITH_EXCLUSION,
                ImageTagMutabilityExclusionFilters = Exclusions,
                ImageScanningConfiguration = Scanning,
                Tags = [new Tag { Key = "quorum:cluster", Value = settings.ClusterName }],
            };

            // The stack's own key would not do: the repository is made before the stack, and outlives it.
            if (settings.Infra.GivenKey is { } key)
                request.EncryptionConfiguration = new() { EncryptionType = EncryptionType.KMS, KmsKey = key };

            repository = (await ecr.CreateRepositoryAsync(request, cancellation)).Repository;
            changes.Add("created the repository");
        }

        if (repository.ImageTagMutability != ImageTagMutability.IMMUTABLE_WITH_EXCLUSION
            || repository.ImageTagMutabilityExclusionFilters is not [{ Filter: MutableFilter }])
        {
            var request = new PutImageTagMutabilityRequest
            {
                RepositoryName = _name,
                ImageTagMutability = ImageTagMutability.IMMUTABLE_WITH_EXCLUSION,
                ImageTagMutabilityExclusionFilters = Exclusions,
            };
            await ecr.PutImageTagMutabilityAsync(request, cancellation);
            changes.Add("made the tags immutable");
        }

        if (repository.ImageScanningConfiguration?.ScanOnPush != true)
        {
            await ecr.PutImageScanningConfigurationAsync(
                new() { RepositoryName = _name, ImageScanningConfiguration = Scanning }, cancellation);
            changes.Add("enabled scan on push");
        }

        if (!LifecyclePolicy.IsSame(await PolicyAsync(cancellation)))
        {
            await ecr.PutLifecyclePolicyAsync(new() { RepositoryName = _name, LifecyclePolicyText = LifecyclePolicy.Text }, cancellation);
            if (!isNew) changes.Add("set the lifecycle policy");
        }

        return (repository.RepositoryUri, changes);
    }

    /// <summary>The image that has the tag; null when there is none, or no repository yet.</summary>
    public async Task<ImageDetail?> ImageAsync(string tag, CancellationToken cancellation)
    {
        try
        {
            var request = new DescribeImagesRequest { RepositoryName = _name, ImageIds = [new() { ImageTag = tag }] };
            return (await ecr.DescribeImagesAsync(request, cancellation)).ImageDetails?.FirstOrDefault();
        }
        catch (Exception error) when (error is ImageNotFoundException or RepositoryNotFoundException)
        {
            return null;
        }
    }

    internal async Task<Repository?> FindAsync(CancellationToken cancellation)
    {
        try
        {
            return (await ecr.DescribeRepositoriesAsync(new() { RepositoryNames = [_name] }, cancellation)).Repositories?.FirstOrDefault();
        }
        catch (RepositoryNotFoundException)
        {
            return null;
        }
    }

    private async Task<string?> PolicyAsync(CancellationToken cancellation)
    {
        try
        {
            return (await ecr.GetLifecyclePolicyAsync(new() { RepositoryName = _name }, cancellation)).LifecyclePolicyText;
        }
        catch (LifecyclePolicyNotFoundException)
        {
            return null;
        }
    }
}
