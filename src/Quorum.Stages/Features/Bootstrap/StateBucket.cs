using System.Security.Cryptography;
using Amazon.S3;
using Amazon.S3.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Foundation;
using Quorum.Infra;
using S3Bucket = Quorum.Base.Clients.Aws.S3Bucket;

namespace Quorum.Features.Bootstrap;

/// <summary>
/// Finds or creates the bucket for Pulumi's state. Its name is random, so that no other account can take it first. It is found again in the
/// list of the account's own buckets.
/// </summary>
internal sealed class StateBucket(IAmazonS3 s3, InfraConfig config, StateBucket.Suffix suffix, CancellationToken cancellation)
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
        var name = existing ?? prefix + suffix.Text;
        if (existing is null) steps.Add(new($"create the S3 bucket {name} for Pulumi's state", () => CreateAsync(name)));

        var bucket = new S3Bucket(s3, name, config.AccountId);
        if (existing is null || !await SendAsync("s3:GetBucketPublicAccessBlock", () => bucket.BlocksPublicAccessAsync(cancellation)))
            steps.Add(new("make sure that the bucket blocks public access", () => BlockAsync(bucket)));

        // A policy that is there stays, because the company may have added to it.
        if (existing is null || !await HasPolicyAsync(name)) steps.Add(new("make the bucket TLS only", () => RequireTlsAsync(name)));
        if (existing is null || !await IsVersionedAsync(name)) steps.Add(new("turn the bucket's versioning on", () => VersionAsync(name)));
        return name;
    }

    /// <summary>Returns a warning if a bucket keeps no versions. Bootstrap does not change a bucket that a profile names.</summary>
    public Task<Problem?> CheckVersionsAsync(string name)
    {
        var enable = ShellCommand.Of($"aws s3api put-bucket-versioning --bucket {name} --versioning-configuration Status=Enabled");
        var unversioned = Problem.Warning(
            $"the bucket {name} keeps no versions, so a deleted or overwritten state could not be recovered",
            $"turn the bucket's versioning on: {enable.With("--region", config.Region)}");
        return AwsFailures.OrElse(
            failure => Problem.Warning($"not checked: whether the bucket {name} keeps versions ({failure.Message})"),
            async () => await new ForeignBucket(s3, name).KeepsVersionsAsync(cancellation) ? null : unversioned);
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
        // Left to itself, the SDK would send the old name EU for eu-west-1. S3 refuses any location in us-east-1.
        var request = new PutBucketRequest { BucketName = name, UseClientRegion = false };
        if (config.Region != "us-east-1") request.PutBucketConfiguration = new() { LocationConstraint = config.Region };

        // The tags go into this call, because an account's policy may require them at creation.
        List<Tag> tags = [.. config.Tags.Select(tag => new Tag { Key = tag.Key, Value = tag.Value })];
        if (tags.Count > 0) (request.PutBucketConfiguration ??= new()).Tags = tags;

        // The SDK repeats a call whose response was lost.
        var permissions = tags.Count > 0 ? "s3:CreateBucket, s3:TagResource" : "s3:CreateBucket";
        await SendAsync(permissions, () => s3.PutBucketAsync(request, cancellation), "BucketAlreadyOwnedByYou");
    }

    private Task<bool> BlockAsync(S3Bucket bucket) =>
        SendAsync(S3Bucket.BlockPermissions, () => bucket.BlockPublicAccessAsync(cancellation));

    private async Task RequireTlsAsync(string name)
    {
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

    /// <summary>The random end of a new bucket's name. A run has only one, so that each of its plans names the same bucket.</summary>
    internal sealed class Suffix
    {
        public string Text { get; } = RandomNumberGenerator.GetHexString(RandomDigits, lowercase: true);
    }
}
