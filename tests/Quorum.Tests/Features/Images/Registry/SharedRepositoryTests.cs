using Quorum.Features.Images.Registry;

namespace Quorum.Tests.Features.Images.Registry;

/// <summary>
/// Destroy prints the command to delete an ECR repository only if the image tags show that nobody else uses the repository.
/// </summary>
public sealed class SharedRepositoryTests
{
    private const string OwnKeepTag = "keep-quorum-1_for_books";

    [Theory]
    [InlineData($"{OwnKeepTag} quorum-1 part-1 sha256-1.sbom", false)]
    [InlineData($"{OwnKeepTag} keep-quorum-1_for_books-2", true)]
    [InlineData($"{OwnKeepTag} keep-quorum-1_for_book", true)]
    [InlineData($"{OwnKeepTag} keep-quorum-2", true)]
    [InlineData($"{OwnKeepTag} app_for_books", true)]
    [InlineData("quorum-1", true)]
    public void Repository_WithTheseTags_IsSharedUnlessOnlyThisClusterKeepsImages(string tags, bool isShared)
    {
        var usage = ImageRetention.ShareOf("books", [.. tags.Split(' ')]);

        Assert.Equal(isShared, usage.IsShared);
        Assert.Equal(tags.Split(' ').Intersect([OwnKeepTag]), usage.Own);
    }
}
