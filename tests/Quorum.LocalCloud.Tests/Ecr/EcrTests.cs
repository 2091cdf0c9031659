using System.Net;
using System.Text;
using Amazon.ECR;
using Amazon.ECR.Model;
using Quorum.LocalCloud.Tests.Oci;

namespace Quorum.LocalCloud.Tests.TargetPrefix;

public sealed class EcrTests : IAsyncLifetime
{
    private const string Repository = RegistryHarness.Repository;
    private RegistryHarness _harness = null!;

    private AmazonECRClient Ecr => _harness.Ecr;

    public async ValueTask InitializeAsync() => _harness = await RegistryHarness.StartAsync();

    public ValueTask DisposeAsync() => _harness.DisposeAsync();

    [Fact]
    public async Task Token_FromTheApi_HasTwelveHours()
    {
        var token = (await Ecr.GetAuthorizationTokenAsync(new())).AuthorizationData.Single();
        Assert.StartsWith("AWS:", Encoding.UTF8.GetString(Convert.FromBase64String(token.AuthorizationToken)));
        Assert.Equal(_harness.Cloud.Url, token.ProxyEndpoint);
        Assert.InRange(token.ExpiresAt!.Value.ToUniversalTime(), DateTime.UtcNow.AddHours(11), DateTime.UtcNow.AddHours(13));
    }

    [Fact]
    public async Task Repository_CreatedWithEverySetting_IsDescribedWithThem()
    {
        var described = (await Ecr.DescribeRepositoriesAsync(new() { RepositoryNames = [Repository] })).Repositories.Single();
        Assert.Equal($"{_harness.Host}/{Repository}", described.RepositoryUri);
        Assert.Equal($"arn:aws:ecr:eu-west-1:000000000000:repository/{Repository}", described.RepositoryArn);
        Assert.Equal(ImageTagMutability.IMMUTABLE_WITH_EXCLUSION, described.ImageTagMutability);
        Assert.Equal("moving-*", described.ImageTagMutabilityExclusionFilters.Single().Filter);
        Assert.Equal(
            (EncryptionType.AES256, true),
            (described.EncryptionConfiguration.EncryptionType, described.ImageScanningConfiguration.ScanOnPush));

        await Ecr.PutImageTagMutabilityAsync(new() { RepositoryName = Repository, ImageTagMutability = ImageTagMutability.MUTABLE });
        await Ecr.PutImageScanningConfigurationAsync(new() { RepositoryName = Repository, ImageScanningConfiguration = new() });
        var changed = (await Ecr.DescribeRepositoriesAsync(new())).Repositories.Single();
        Assert.Equal((ImageTagMutability.MUTABLE, false), (changed.ImageTagMutability, changed.ImageScanningConfiguration.ScanOnPush));
    }

    [Fact]
    public async Task Repository_Errors_AreEcrs()
    {
        var exists = await Assert.ThrowsAsync<RepositoryAlreadyExistsException>(() =>
            Ecr.CreateRepositoryAsync(new() { RepositoryName = Repository }));
        Assert.Equal($"The repository with name '{Repository}' already exists in the registry with id '000000000000'", exists.Message);
        await Assert.ThrowsAsync<RepositoryNotFoundException>(() => Ecr.DescribeRepositoriesAsync(new() { RepositoryNames = ["none"] }));
        await Assert.ThrowsAsync<RepositoryNotFoundException>(() => Ecr.DescribeImagesAsync(new() { RepositoryName = "none" }));
        // The real package's analyzer would warn of a wrong name in a literal.
        var upper = Repository.ToUpperInvariant();
        await Assert.ThrowsAsync<InvalidParameterException>(() => Ecr.CreateRepositoryAsync(new() { RepositoryName = upper }));
        await Assert.ThrowsAsync<InvalidParameterException>(() => Ecr.CreateRepositoryAsync(
            new() { RepositoryName = "x1", ImageTagMutability = ImageTagMutability.IMMUTABLE_WITH_EXCLUSION }));
    }

    [Fact]
    public async Task Images_PushedOverTheRegistry_AreDescribed()
    {
        var digest = await _harness.PushImageAsync("v1", "a");
        await _harness.PushImageAsync("also", "a");
        var other = await _harness.PushImageAsync("", "b");
        var image = (await Ecr.DescribeImagesAsync(Of("v1"))).ImageDetails.Single();
        Assert.Equal(
            (digest, RegistryHarness.OciManifest, ScanStatus.COMPLETE),
            (image.ImageDigest, image.ImageManifestMediaType, image.ImageScanStatus.Status));
        Assert.Equal(["also", "v1"], image.ImageTags);
        Assert.True(image.ImageSizeInBytes > 0 && image.ImagePushedAt is not null);
        var scan = await Ecr.DescribeImageScanFindingsAsync(
            new() { RepositoryName = Repository, ImageId = new() { ImageDigest = digest } });
        Assert.Equal(ScanStatus.COMPLETE, scan.ImageScanStatus.Status);

        var untagged = await Ecr.DescribeImagesAsync(
            new() { RepositoryName = Repository, Filter = new() { TagStatus = TagStatus.UNTAGGED } });
        Assert.Equal(other, untagged.ImageDetails.Single().ImageDigest);
        Assert.Equal(3, (await Ecr.ListImagesAsync(new() { RepositoryName = Repository })).ImageIds.Count);
        var missing = await Assert.ThrowsAsync<ImageNotFoundException>(() => Ecr.DescribeImagesAsync(Of("none")));
        Assert.Contains("{imageDigest:'null', imageTag:'none'}", missing.Message);

        static DescribeImagesRequest Of(string tag) => new() { RepositoryName = Repository, ImageIds = [new() { ImageTag = tag }] };
    }

    [Fact]
    public async Task PutImage_Retag_FollowsEcrsRules()
    {
        await _harness.PushImageAsync("v1", "a");
        await _harness.PushImageAsync("other", "b");
        var got = await Ecr.BatchGetImageAsync(
            new() { RepositoryName = Repository, ImageIds = [new() { ImageTag = "v1" }, new() { ImageTag = "none" }] });
        Assert.Equal(ImageFailureCode.ImageNotFound, got.Failures.Single().FailureCode);
        var manifest = got.Images.Single().ImageManifest;
        Assert.Equal(got.Images[0].ImageId.ImageDigest, (await PutAsync("v2", manifest)).Image.ImageId.ImageDigest);
        await Assert.ThrowsAsync<ImageAlreadyExistsException>(() => PutAsync("v2", manifest));
        await Assert.ThrowsAsync<ImageTagAlreadyExistsException>(() => PutAsync("other", manifest));
        var unknown = manifest.Replace(manifest.Split("sha256:")[2][..8], "00000000", StringComparison.Ordinal);
        await Assert.ThrowsAsync<LayersNotFoundException>(() => PutAsync("x", unknown));

        Task<PutImageResponse> PutAsync(string tag, string content) =>
            Ecr.PutImageAsync(new() { RepositoryName = Repository, ImageManifest = content, ImageTag = tag });
    }

    [Fact]
    public async Task Delete_LastTag_DeletesTheImage()
    {
        var digest = await _harness.PushImageAsync("v1", "a");
        await _harness.PushImageAsync("v2", "a");
        Assert.Empty(await DeleteAsync(new() { ImageTag = "v1" }));
        Assert.Equal(["v2"], (await Ecr.DescribeImagesAsync(new() { RepositoryName = Repository })).ImageDetails.Single().ImageTags);
        Assert.Empty(await DeleteAsync(new() { ImageTag = "v2" }));
        Assert.Equal(ImageFailureCode.ImageNotFound, Assert.Single(await DeleteAsync(new() { ImageDigest = digest })).FailureCode);

        async Task<List<ImageFailure>> DeleteAsync(ImageIdentifier id) =>
            (await Ecr.BatchDeleteImageAsync(new() { RepositoryName = Repository, ImageIds = [id] })).Failures ?? [];
    }

    [Fact]
    public async Task Layer_DownloadUrl_IsGoodForAnyoneWhoHasIt()
    {
        var digest = await _harness.PushBlobAsync([1, 2, 3]);
        var url = (await Ecr.GetDownloadUrlForLayerAsync(new() { RepositoryName = Repository, LayerDigest = digest })).DownloadUrl;
        using var anyone = new HttpClient();
        Assert.Equal([1, 2, 3], await anyone.GetByteArrayAsync(url));
        Assert.Equal(HttpStatusCode.Forbidden, (await anyone.GetAsync(url.Split('?')[0] + "?token=abc")).StatusCode);
    }

    [Fact]
    public async Task LifecyclePolicy_OfThePipeline_IsTakenAndAWrongOneRefused()
    {
        await Assert.ThrowsAsync<LifecyclePolicyNotFoundException>(() =>
            Ecr.GetLifecyclePolicyAsync(new() { RepositoryName = Repository }));
        await PutAsync(Quorum.Base.Clients.Registry.LifecyclePolicy.Text);
        var kept = await Ecr.GetLifecyclePolicyAsync(new() { RepositoryName = Repository });
        Assert.Equal(Quorum.Base.Clients.Registry.LifecyclePolicy.Text, kept.LifecyclePolicyText);
        Assert.Contains("rules", (await Assert.ThrowsAsync<InvalidParameterException>(() => PutAsync("{}"))).Message);

        Task PutAsync(string policy) => Ecr.PutLifecyclePolicyAsync(new() { RepositoryName = Repository, LifecyclePolicyText = policy });
    }
}
