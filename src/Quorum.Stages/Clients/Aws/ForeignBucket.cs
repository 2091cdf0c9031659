using System.Security.Cryptography;
using Amazon.S3;
using Amazon.S3.Model;

namespace Quorum.Clients.Aws;

/// <summary>Looks at a bucket that no stack owns. It reads no object. The calls fail as <see cref="AwsFailures.Classify"/> does.</summary>
internal sealed class ForeignBucket(IAmazonS3 s3, string name)
{
    /// <summary>S3 names a bucket's region in any answer, also when it refuses the call.</summary>
    /// <param name="s3">A client with S3's address in any region.</param>
    /// <returns>Null when there is no such bucket, or no answer.</returns>
    public static async Task<string?> RegionOfAsync(HttpClient s3, string bucket, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(HttpMethod.Head, $"/{bucket}");
        request.Headers.Add("x-amz-content-sha256", Convert.ToHexStringLower(SHA256.HashData([])));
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

    /// <summary>Returns the repositories in a folder, each with the time at which Elasticsearch last changed it.</summary>
    public async Task<Dictionary<string, DateTimeOffset>> RepositoriesInAsync(string folder, CancellationToken cancellation)
    {
        var found = new Dictionary<string, DateTimeOffset>();
        foreach (var inner in (await ListAsync($"{folder}/", cancellation)).CommonPrefixes ?? [])
        {
            // Each change writes a new object index-N.
            var states = (await ListAsync($"{inner}index-", cancellation)).S3Objects ?? [];
            if (states.Max(state => state.LastModified) is { } changed) found[inner.TrimEnd('/')] = changed.ToUniversalTime();
        }

        return found;
    }

    /// <summary>One page has 1,000 names, and no cluster is formed that often.</summary>
    private Task<ListObjectsV2Response> ListAsync(string prefix, CancellationToken cancellation)
    {
        var request = new ListObjectsV2Request { BucketName = name, Prefix = prefix, Delimiter = "/" };
        return AwsFailures.Classify($"s3://{name}", () => s3.ListObjectsV2Async(request, cancellation), cancellation);
    }
}
