using Amazon.ECR;
using Amazon.ECR.Model;
using Quorum.ApiModels;
using Quorum.Base.Clients.Registry;
using Quorum.Features.Images.Registry;
using Quorum.Foundation;
using Quorum.Tests.Base.Clients.Access;

namespace Quorum.Tests.Features.Images.Registry;

/// <summary>Which deployed images keep the tag without which ECR deletes them.</summary>
public sealed class ImageRetentionTests
{
    private static FakeEcr Keeping(int images) => new()
    {
        Images = [.. Enumerable.Range(1, images).Select(number => new ImageDetail
        {
            ImageDigest = $"sha256:{number}", ImageTags = [$"quorum-{number}", $"keep-quorum-{number}"],
            ImagePushedAt = new DateTime(2026, 1, 1).AddDays(number),
        }), new ImageDetail { ImageDigest = "sha256:new", ImageTags = ["quorum-new"] }, new ImageDetail { ImageDigest = "sha256:bare" }],
    };

    [Theory]
    [InlineData(3, "sha256:new", "keep-quorum-new: of sha256:new")]
    [InlineData(3, "sha256:2", null)]
    [InlineData(LifecyclePolicy.MaxKept - 1, "sha256:new", "keep-quorum-new: of sha256:new")]
    [InlineData(LifecyclePolicy.MaxKept, "sha256:new", "keeps 500 deployed images")]
    public async Task Keep_AnImage_GetsItsTagOnceAndNeverMoreThanThePolicyProtects(int kept, string digest, string? told)
    {
        var ecr = Keeping(kept);
        var image = ecr.Images.Single(each => each.ImageDigest == digest);
        var keeping = new ImageRetention(ecr, "q/es").KeepAsync(image, image.ImageTags[0], default);
        if (kept == LifecyclePolicy.MaxKept) Assert.Contains(told!, (await Assert.ThrowsAsync<StageException>(() => keeping)).Message);
        else Assert.Equal((told is not null, told), (await keeping, ecr.Changes.SingleOrDefault()));
    }

    [Theory]
    [InlineData("keep-quorum-1_for_prod", "keep-quorum-1_for_staging: of sha256:1")]
    [InlineData("keep-quorum-1_for_staging", null)]
    [InlineData("keep-quorum-1", null)]
    public async Task Keep_InASharedRepository_TrustsNoTagThatAnotherClusterMayRelease(string has, string? added)
    {
        var ecr = Keeping(1);
        ecr.Images[0].ImageTags[1] = has;
        await new ImageRetention(ecr, "q/es") { Cluster = "staging" }.KeepAsync(ecr.Images[0], "quorum-1", default);
        Assert.Equal(added, ecr.Changes.SingleOrDefault());
    }

    [Fact]
    public async Task Release_InASharedRepository_LeavesTheTagsOfOtherClustersAndOfEarlierReleases()
    {
        var ecr = Keeping(14);
        foreach (var image in ecr.Images[2..14]) image.ImageTags[1] += "_for_staging";
        ecr.Images[1].ImageTags[1] += "_for_staging-two";
        ecr.Images[2].ImageTags.Add("keep-quorum-3_for_prod");

        await new ImageRetention(ecr, "q/es") { Cluster = "staging" }
            .ReleaseAsync("sha256:14", _ => Task.FromResult<IReadOnlyCollection<string>?>([]), default);

        Assert.Equal(["-keep-quorum-4_for_staging", "-keep-quorum-3_for_staging"], ecr.Changes);
    }

    [Fact]
    public async Task Release_AsManyImagesAsMayBeKept_FitsTheApiModel()
    {
        var model = ApiModel.Of("ecr");
        var ecr = Scripted.Client<IAmazonECR>(request =>
        {
            Assert.Empty(model.Problems((Amazon.Runtime.AmazonWebServiceRequest)request));
            return request is BatchDeleteImageRequest
                ? new BatchDeleteImageResponse()
                : new DescribeImagesResponse { ImageDetails = Keeping(LifecyclePolicy.MaxKept).Images };
        });
        Assert.NotEmpty(
            await new ImageRetention(ecr, "q/es").ReleaseAsync("", _ => Task.FromResult<IReadOnlyCollection<string>?>([]), default));
    }

    [Theory]
    [InlineData(10, "", "not asked")]
    [InlineData(13, "", "-keep-quorum-3 -keep-quorum-1")]
    [InlineData(13, "sha256:3", "-keep-quorum-1")]
    [InlineData(13, null, "")]
    public async Task Release_OldImages_LosesTheTagUnlessItIsInUseOrNobodyKnows(int kept, string? inUse, string told)
    {
        var (ecr, asked) = (Keeping(kept), false);
        var released = await new ImageRetention(ecr, "q/es").ReleaseAsync("sha256:2", _ =>
        {
            asked = true;
            return Task.FromResult<IReadOnlyCollection<string>?>(inUse?.Split(' '));
        }, default);
        Assert.Equal(told, asked ? string.Join(' ', ecr.Changes) : "not asked");
        Assert.Equal(ecr.Changes, released.Select(tag => $"-{tag}"));
    }
}
