using Quorum.Features.History;

namespace Quorum.Scenarios.Features.History;

[FromNothing]
public sealed class MissingFilesTests : GuardScenario
{
    private static readonly string LfsPointer = $"version https://git-lfs.github.com/spec/v1\noid sha256:{new string('a', 64)}\nsize 1\n";

    [Fact]
    public void LfsPointer_IsMissing_OnlyWhereADeploymentReadsIt()
    {
        Lab.Copy.Write("infra/obj/Generated.cs", LfsPointer);
        foreach (var number in Enumerable.Range(1, 11)) Lab.Copy.Write($"shared/{number}.json", LfsPointer);
        Directory.CreateDirectory(Lab.PathOf("cluster"));
        Folders.Link(Lab.PathOf("cluster/linked"), Lab.PathOf("shared"));
        Folders.Link(Lab.PathOf("images/elasticsearch/linked"), Lab.PathOf("shared"));
        var review = new CheckoutReview(Context);

        Assert.Null(review.DescribeMissing(SourceFolders.Infra));
        Assert.Null(review.DescribeMissing(SourceFolders.Nodes));
        Assert.EndsWith("and 1 more", review.DescribeMissing(SourceFolders.Definitions)?.What);
    }
}
