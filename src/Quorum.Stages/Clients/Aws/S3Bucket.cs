using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;

namespace Quorum.Clients.Aws;

/// <summary>
/// Empties or closes a bucket. A bucket that is gone needs neither. The calls fail as <see cref="AwsFailures.Classify"/> does.
/// </summary>
/// <param name="owner">S3 refuses the calls if the bucket belongs to another account.</param>
internal sealed class S3Bucket(IAmazonS3 s3, string name, string owner)
{
    /// <summary>Returns up to 1,000 versions and delete markers, as a deletion names them.</summary>
    public async Task<List<KeyVersion>> FirstVersionsAsync(CancellationToken cancellation)
    {
        var request = new ListVersionsRequest { BucketName = name, ExpectedBucketOwner = owner };
        var page = await SendAsync(() => s3.ListVersionsAsync(request, cancellation), cancellation);
        return (page?.Versions ?? []).ConvertAll(each => new KeyVersion { Key = each.Key, VersionId = each.VersionId });
    }

    /// <param name="deleted">Is told how many versions are gone so far.</param>
    /// <returns>That number at the end.</returns>
    public async Task<int> EmptyAsync(Action<int> deleted, CancellationToken cancellation)
    {
        var count = 0;
        while (await FirstVersionsAsync(cancellation) is [_, ..] versions)
        {
            var request = new DeleteObjectsRequest { BucketName = name, ExpectedBucketOwner = owner, Objects = versions, Quiet = true };
            await SendAsync(() => s3.DeleteObjectsAsync(request, cancellation), cancellation);
            count += versions.Count;
            deleted(count);
        }

        return count;
    }

    public Task<PutPublicAccessBlockResponse?> BlockPublicAccessAsync(CancellationToken cancellation)
    {
        var request = new PutPublicAccessBlockRequest
        {
            BucketName = name,
            ExpectedBucketOwner = owner,
            PublicAccessBlockConfiguration = new()
            {
                BlockPublicAcls = true,
                IgnorePublicAcls = true,
                BlockPublicPolicy = true,
                RestrictPublicBuckets = true,
            },
        };
        return SendAsync(() => s3.PutPublicAccessBlockAsync(request, cancellation), cancellation);
    }

    private Task<T?> SendAsync<T>(Func<Task<T>> call, CancellationToken cancellation) where T : class
    {
        return AwsFailures.Classify($"s3://{name}", AskAsync, cancellation);

        async Task<T?> AskAsync()
        {
            try
            {
                return await call();
            }
            catch (DeleteObjectsException some) when (some.Response.DeleteErrors is [var first, ..])
            {
                // S3 tells the error of a single object with the status 200.
                throw new AmazonServiceException(first.Message) { ErrorCode = first.Code, StatusCode = some.Response.HttpStatusCode };
            }
            catch (AmazonS3Exception gone) when (gone.ErrorCode == "NoSuchBucket")
            {
                return null;
            }
        }
    }
}
