using System.Text;
using Amazon;
using Amazon.ECR;
using Amazon.ECR.Model;
using Quorum.Base.Clients.Docker;

namespace Quorum.Tests.Features.Images.Registry;

/// <summary>ECR with scripted answers and one repository, q/es. Any other call goes to a closed port.</summary>
internal sealed class FakeEcr()
    : AmazonECRClient(
        "id",
        "key",
        new AmazonECRConfig
        {
            ServiceURL = "http://127.0.0.1:1",
            AuthenticationRegion = RegionEndpoint.USEast1.SystemName,
            MaxErrorRetry = 0,
        })
{
    private int _logins;

    /// <summary>When the next tokens expire; their passwords are secret-1, secret-2 and so on.</summary>
    public Func<DateTime> Expires { get; init; } = () => DateTime.UtcNow.AddHours(12);

    public int Logins => _logins;

    public Func<DescribeImageScanFindingsRequest, DescribeImageScanFindingsResponse>? Scan { get; init; }

    /// <summary>What the repository has; it is told in pages of seven.</summary>
    public List<ImageDetail> Images { get; init; } = [];

    /// <summary>Tags that were set or removed, in order.</summary>
    public List<string> Changes { get; } = [];

    public override Task<DescribeImagesResponse> DescribeImagesAsync(
        DescribeImagesRequest request, CancellationToken cancellationToken = default)
    {
        Find(request.RepositoryName);
        var page = int.Parse(request.NextToken ?? "0", null);
        var pages = Images.Chunk(7).ToList();
        return Task.FromResult(new DescribeImagesResponse
        {
            ImageDetails = [.. pages.ElementAtOrDefault(page) ?? []],
            NextToken = page + 1 < pages.Count ? $"{page + 1}" : null,
        });
    }

    public override Task<BatchGetImageResponse> BatchGetImageAsync(
        BatchGetImageRequest request, CancellationToken cancellationToken = default)
    {
        Find(request.RepositoryName);
        // Whoever does not accept an index gets it converted: another manifest.
        var found = request.AcceptedMediaTypes?.Contains(MediaTypes.Index) == true ? request.ImageIds[0].ImageDigest : "a part";
        return Task.FromResult(new BatchGetImageResponse
        {
            Images = [new() { ImageManifest = $"of {found}", ImageManifestMediaType = MediaTypes.Index }],
        });
    }

    public override Task<PutImageResponse> PutImageAsync(PutImageRequest request, CancellationToken cancellationToken = default)
    {
        Find(request.RepositoryName);
        // A manifest need not say its type itself. Only with the digest does ECR notice a wrong one.
        if (request.ImageManifestMediaType is null || request.ImageManifest != $"of {request.ImageDigest}")
            throw new AmazonECRException("ImageDigestDoesNotMatchException");
        Changes.Add($"{request.ImageTag}: {request.ImageManifest}");
        return Task.FromResult(new PutImageResponse());
    }

    public override Task<BatchDeleteImageResponse> BatchDeleteImageAsync(
        BatchDeleteImageRequest request, CancellationToken cancellationToken = default)
    {
        Find(request.RepositoryName);
        Changes.AddRange(request.ImageIds.Select(image => $"-{image.ImageTag}"));
        return Task.FromResult(new BatchDeleteImageResponse());
    }

    public override Task<GetAuthorizationTokenResponse> GetAuthorizationTokenAsync(
        GetAuthorizationTokenRequest request, CancellationToken cancellationToken = default)
    {
        var token = Convert.ToBase64String(Encoding.UTF8.GetBytes($"AWS:secret-{++_logins}"));
        return Task.FromResult(new GetAuthorizationTokenResponse
        {
            AuthorizationData = [new AuthorizationData { AuthorizationToken = token, ExpiresAt = Expires() }],
        });
    }

    public override Task<DescribeImageScanFindingsResponse> DescribeImageScanFindingsAsync(
        DescribeImageScanFindingsRequest request, CancellationToken cancellationToken = default) => Task.FromResult(Scan!(request));

    private static void Find(string repository)
    {
        if (repository != "q/es") throw new RepositoryNotFoundException($"no repository {repository}");
    }
}
