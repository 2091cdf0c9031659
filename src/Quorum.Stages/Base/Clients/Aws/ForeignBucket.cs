using Amazon.S3;
using Amazon.S3.Model;

namespace Quorum.Base.Clients.Aws;

/// <summary>
/// Inspects an S3 bucket that Pulumi does not manage, without reading any object. Calls throw the same exceptions as
/// <see cref="AwsFailures.Classify"/>.
/// </summary>
internal sealed class ForeignBucket(IAmazonS3 s3, string name)
{
    /// <summary>Returns the bucket's region, which S3 includes in every response, even when it denies access.</summary>
    /// <param name="s3">A client for the S3 endpoint of any region.</param>
    /// <returns>Null if the bucket does not exist or S3 does not respond.</returns>
    public static async Task<string?> RegionOfAsync(HttpClient s3, string bucket, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(HttpMethod.Head, $"/{bucket}");
        try
        {
            using var answer = await s3.SendAsync(request, cancellation);
            return answer.Headers.TryGetValues("x-amz-bucket-region", out var regions) ? regions.First() : null;
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }

    public async Task<bool> KeepsVersionsAsync(CancellationToken cancellation)
    {
        var request = new GetBucketVersioningRequest { BucketName = name };
        var answer = await AwsFailures.Classify($"s3://{name}", () => s3.GetBucketVersioningAsync(request, cancellation), cancellation);
        return answer.VersioningConfig?.Status == VersionStatus.Enabled;
    }

    /// <summary>Returns the snapshot repositories in an S3 folder, each with the time at which Elasticsearch last changed it.</summary>
    public async Task<Dictionary<string, DateTimeOffset>> RepositoriesInAsync(string folder, CancellationToken cancellation)
    {
        var found = new Dictionary<string, DateTimeOffset>();
        foreach (var subfolder in (await ListAsync($"{folder}/", cancellation)).CommonPrefixes ?? [])
        {
            // Elasticsearch writes a new index-N object each time it changes a repository.
            var indexFiles = (await ListAsync($"{subfolder}index-", cancellation)).S3Objects ?? [];
            if (indexFiles.Max(blob => blob.LastModified) is { } lastModified)
                found[subfolder.TrimEnd('/')] = lastModified.ToUniversalTime();
        }

        return found;
    }

    /// <summary>
    /// Lists the objects and folders directly under an S3 prefix. Only the first page (1,000 entries) is read, because callers look for
    /// just a few entries, such as one folder per snapshot repository.
    /// </summary>
    private Task<ListObjectsV2Response> ListAsync(string prefix, CancellationToken cancellation)
    {
        var request = new ListObjectsV2Request { BucketName = name, Prefix = prefix, Delimiter = "/" };
        return AwsFailures.Classify($"s3://{name}", () => s3.ListObjectsV2Async(request, cancellation), cancellation);
    }
}
