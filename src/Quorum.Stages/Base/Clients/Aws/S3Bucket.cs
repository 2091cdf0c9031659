using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;

namespace Quorum.Base.Clients.Aws;

/// <summary>
/// Empties a bucket or blocks public access to it. A bucket that no longer exists is not an error. Other failures are translated by
/// <see cref="AwsFailures.Classify"/>.
/// </summary>
/// <param name="owner">The account that is expected to own the bucket. S3 refuses the calls if another account owns it.</param>
internal sealed class S3Bucket(IAmazonS3 s3, string name, string owner)
{
    /// <summary>The IAM actions that <see cref="BlockPublicAccessAsync"/> needs.</summary>
    public const string BlockPermissions = "s3:GetBucketPublicAccessBlock, s3:PutBucketPublicAccessBlock";

    /// <summary>Returns up to 1,000 object versions and delete markers, in the form that a DeleteObjects request takes.</summary>
    public async Task<List<KeyVersion>> FirstPageOfVersionsAsync(CancellationToken cancellation)
    {
        var request = new ListVersionsRequest { BucketName = name, ExpectedBucketOwner = owner };
        var page = await SendAsync(() => s3.ListVersionsAsync(request, cancellation), cancellation);
        return (page?.Versions ?? []).ConvertAll(each => new KeyVersion { Key = each.Key, VersionId = each.VersionId });
    }

    /// <param name="reportDeletedCount">Called after each batch with the number of object versions deleted so far.</param>
    /// <returns>The total number of deleted object versions.</returns>
    public async Task<int> EmptyAsync(Action<int> reportDeletedCount, CancellationToken cancellation)
    {
        var count = 0;
        while (await FirstPageOfVersionsAsync(cancellation) is [_, ..] versions)
        {
            var request = new DeleteObjectsRequest { BucketName = name, ExpectedBucketOwner = owner, Objects = versions, Quiet = true };
            await SendAsync(() => s3.DeleteObjectsAsync(request, cancellation), cancellation);
            count += versions.Count;
            reportDeletedCount(count);
        }

        return count;
    }

    /// <summary>Returns true if all four settings of the bucket's own public access block are on.</summary>
    public async Task<bool> BlocksPublicAccessAsync(CancellationToken cancellation)
    {
        var request = new GetPublicAccessBlockRequest { BucketName = name, ExpectedBucketOwner = owner };
        var response = await SendAsync(() => s3.GetPublicAccessBlockAsync(request, cancellation), cancellation);
        return response?.PublicAccessBlockConfiguration
            is { BlockPublicAcls: true, IgnorePublicAcls: true, BlockPublicPolicy: true, RestrictPublicBuckets: true };
    }

    /// <summary>Sets the block only if it is off. S3 blocks every new bucket, and many companies deny all changes to the block.</summary>
    /// <returns>True if the block was set.</returns>
    public async Task<bool> BlockPublicAccessAsync(CancellationToken cancellation)
    {
        if (await BlocksPublicAccessAsync(cancellation)) return false;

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
        return await SendAsync(() => s3.PutPublicAccessBlockAsync(request, cancellation), cancellation) is not null;
    }

    private Task<T?> SendAsync<T>(Func<Task<T>> call, CancellationToken cancellation) where T : class
    {
        return AwsFailures.Classify($"s3://{name}", CallAsync, cancellation);

        async Task<T?> CallAsync()
        {
            try
            {
                return await call();
            }
            catch (DeleteObjectsException partialFailure) when (partialFailure.Response.DeleteErrors is [var first, ..])
            {
                // When S3 cannot delete an individual object, it reports the error in a response with status 200.
                throw new AmazonServiceException(first.Message)
                {
                    ErrorCode = first.Code,
                    StatusCode = partialFailure.Response.HttpStatusCode,
                };
            }
            catch (AmazonS3Exception failure) when (failure.ErrorCode is "NoSuchBucket" or "NoSuchPublicAccessBlockConfiguration")
            {
                return null;
            }
        }
    }
}
