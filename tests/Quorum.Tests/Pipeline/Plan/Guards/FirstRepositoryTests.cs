using Quorum.Base.Input.Settings;
using Quorum.Pipeline.Plan.Guards;

namespace Quorum.Tests.Pipeline.Plan.Guards;

public sealed class FirstRepositoryTests
{
    [Theory]
    [InlineData("", null)]
    [InlineData("quorum-1 part-1 sha256-1 v1_for_other keep-quorum-1_for_books", null)]
    [InlineData("keep-quorum-1_for_books keep-quorum-1_for_books-2", "books-2")]
    [InlineData("keep-quorum-1_for_book keep-quorum-2_for_book", "book")]
    [InlineData("keep-quorum-1", "a cluster of an earlier release")]
    public void FirstDeployment_IntoARepositoryWithTags_IsRefusedOnlyForOthersKeepTags(string tags, string? owner)
    {
        var settings = Activator.CreateInstance<QuorumSettings>() with { ClusterName = "books", Profile = "prod" };

        var refusal = SharedRepository.Evaluate(settings, tags.Split(' '));

        Assert.Equal(owner, refusal?.Message.Split(["has images of ", ", and each"], StringSplitOptions.None)[1]);
    }
}
