using System.Security.Cryptography;
using Amazon.S3;
using Amazon.S3.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Infra;

namespace Quorum.Features.Bootstrap;

/// <summary>
/// Finds or creates the bucket for Pulumi's state. Its name is random, so that no other account can take it first. It is found again in the
/// list of the account's own buckets.
/// </summary>
internal sealed class StateBucket(IAmazonS3 s3, InfraConfig config, CancellationToken cancellation)
{
    private const int RandomDigits = 16;

    /// <summary>Returns true if this account has the bucket in this region. The bucket itself is not contacted.</summary>
    public async Task<bool> IsOwnAsync(string name) => (await ListAsync(name)).Contains(name);

    /// <summary>Adds the steps that the bucket still needs, which may be the rest of an interrupted run's.</summary>
    /// <returns>The bucket's name.</returns>
    public async Task<string> PlanAsync(List<SetupStep> steps)
    {
        var prefix = $"quorum-state-{config.Region}-";
        var existing = (await ListAsync(prefix)).Where(each => each.Length == prefix.Length + RandomDigits).Min(StringComparer.Ordinal);
        var name = existing ?? prefix + RandomNumberGenerator.GetHexString(RandomDigits, lowercase: true);
        if (existing is null) steps.Add(new($"create the S3 bucket {name} for Pulumi's state", () => CreateAsync(name)));

        // A policy that is there stays, because the company may have added to it.
        if (existing is null || !await HasPolicyAsync(name)) steps.Add(new("make the bucket private and TLS only", () => CloseAsync(name)));
        if (existing is null || !await IsVersionedAsync(name)) steps.Add(new("turn the bucket's versioning on", () => VersionAsync(name)));
        return name;
    }

    private async Task<List<string>> ListAsync(string prefix)
    {
        var pages = s3.Paginators.ListBuckets(new() { Prefix = prefix, BucketRegion = config.Region });
        var buckets = await SendAsync("s3:ListAllMyBuckets", () => pages.Buckets.ToListAsync(cancellation).AsTask());
        return buckets!.ConvertAll(bucket => bucket.BucketName);
    }

    private async Task<bool> HasPolicyAsync(string name)
    {
        var request = new GetBucketPolicyRequest { BucketName = name, ExpectedBucketOwner = config.AccountId };
        var response = await SendAsync("s3:GetBucketPolicy", () => s3.GetBucketPolicyAsync(request, cancellation), "NoSuchBucketPolicy");

        // The SDK returns the body of a 404 as if it were the policy.
        return response?.HttpStatusCode == System.Net.HttpStatusCode.OK;
    }

    private Task<bool> IsVersionedAsync(string name) =>
        SendAsync("s3:GetBucketVersioning", () => new ForeignBucket(s3, name).KeepsVersionsAsync(cancellation));

    private async Task CreateAsync(string name)
    {
        // The tags go into this call, because an account's policy may require them at creation.
        var request = new PutBucketRequest { BucketName = name, BucketRegionName = config.Region };
        List<Tag> tags = [.. config.Tags.Select(tag => new Tag { Key = tag.Key, Value = tag.Value })];
        if (tags.Count > 0) request.PutBucketConfiguration = new() { Tags = tags };

        // The SDK repeats a call whose response was lost.
        await SendAsync("s3:CreateBucket", () => s3.PutBucketAsync(request, cancellation), "BucketAlreadyOwnedByYou");
    }

    private async Task CloseAsync(string name)
    {
        var bucket = new Base.Clients.Aws.S3Bucket(s3, name, config.AccountId);
        await SendAsync("s3:PutBucketPublicAccessBlock", () => bucket.BlockPublicAccessAsync(cancellation));

        var policy = Infra.Components.Snapshots.TlsOnlyPolicy($"arn:aws:s3:::{name}");
        var request = new PutBucketPolicyRequest { BucketName = name, ExpectedBucketOwner = config.AccountId, Policy = policy };
        await SendAsync("s3:PutBucketPolicy", () => s3.PutBucketPolicyAsync(request, cancellation));
    }

    private async Task VersionAsync(string name)
    {
        var request = new PutBucketVersioningRequest { BucketName = name, ExpectedBucketOwner = config.AccountId };
        request.VersioningConfig = new() { Status = VersionStatus.Enabled };
        await SendAsync("s3:PutBucketVersioning", () => s3.PutBucketVersioningAsync(request, cancellation));
    }

    private Task<T?> SendAsync<T>(string permission, Func<Task<T>> call, string? expectedError = null) =>
        AccountCalls.SendAsync(permission, call, cancellation, expectedError);
}
