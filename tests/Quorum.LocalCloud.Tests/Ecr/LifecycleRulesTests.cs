using CsCheck;
using Quorum.Base.Clients.Registry;
using Quorum.Features.Images.Content;
using Quorum.LocalCloud.Ecr;
using Quorum.LocalCloud.Oci;

namespace Quorum.LocalCloud.Tests.TargetPrefix;

public sealed class LifecycleRulesTests
{
    private const string KeepOne = """{"tagStatus":"TAGS","countType":"imageCountMoreThan","countNumber":1}""";
    private static readonly DateTimeOffset Now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>ECR counts pushes, not use. Whatever was pushed since, an image with a <c>keep-</c> tag stays.</summary>
    [Fact]
    public void Policy_OfThePipeline_NeverExpiresADeployedImage() =>
        Gen.Select(Gen.Int[0, 200], Gen.Int[0, 4]).Seeded().Sample((count, deployed) =>
        {
            var repository = Repository(count, i =>
                i % 5 == deployed ? [ContentTag.Prefix + i, LifecyclePolicy.KeepTag($"{i}")] : [ContentTag.Prefix + i]);
            var expired = LifecycleRules.Parse(LifecyclePolicy.Text).Expired(repository, Now);
            var old = repository.Images.Values.OrderByDescending(image => image.PushedAt).Skip(LifecyclePolicy.UnusedImages);
            Assert.Equal(old.Where(image => repository.TagsOf(image.Digest).Count() == 1), expired);
        });

    [Fact]
    public void Rules_SeveralForOneImage_TheFirstOwnsIt()
    {
        var first = KeepOne.Replace("TAGS\"", "tagged\",\"tagPrefixList\":[\"release-\"]").Replace(":1}", ":5}");
        var policy = LifecycleRules.Parse(Policy(first, KeepOne.Replace("TAGS", "any")));
        var repository = Repository(4, i => [i == 0 ? "release-1" : $"dev-{i}"]);
        Assert.Equal(["dev-2", "dev-1"], policy.Expired(repository, Now).Select(image => repository.TagsOf(image.Digest).Single()));
    }

    [Fact]
    public void Rule_ByAge_CountsFromThePush()
    {
        var policy = LifecycleRules.Parse(
            Policy("""{"tagStatus":"untagged","countType":"sinceImagePushed","countUnit":"days","countNumber":7}"""));
        Assert.Equal(3, policy.Expired(Repository(10, _ => []), Now).Count);
    }

    [Theory]
    [InlineData("tagPrefixList", """{"tagStatus":"tagged","countType":"imageCountMoreThan","countNumber":2}""")]
    [InlineData("tagPatternList", """{"tagStatus":"tagged","countType":"imageCountMoreThan","countNumber":2,"tagPatternList":["x*"]}""")]
    [InlineData("countUnit", """{"tagStatus":"any","countType":"sinceImagePushed","countNumber":2}""")]
    [InlineData(
        "highest rulePriority",
        """{"tagStatus":"any","countType":"imageCountMoreThan","countNumber":2}""",
        """{"tagStatus":"untagged","countType":"imageCountMoreThan","countNumber":2}""")]
    public void Policy_Wrong_IsRefusedWithTheReason(string reason, params string[] selections) =>
        Assert.Contains(reason, Assert.Throws<FormatException>(() => LifecycleRules.Parse(Policy(selections))).Message);

    private static string Policy(params string[] selections)
    {
        var rules = selections.Select((selection, i) =>
            $$$"""{"rulePriority":{{{i + 1}}},"selection":{{{selection}}},"action":{"type":"expire"}}""");
        return $$"""{"rules":[{{string.Join(',', rules)}}]}""";
    }

    /// <summary>One image a day, the first the oldest.</summary>
    private static Quorum.LocalCloud.Oci.Repository Repository(int images, Func<int, string[]> tags)
    {
        var repository = new Quorum.LocalCloud.Oci.Repository
        {
            Name = "r1",
            Region = "eu-west-1",
            CreatedAt = Now,
            Mutability = new("MUTABLE", []),
        };
        for (var i = 0; i < images; i++)
        {
            var digest = $"sha256:{i:x64}";
            repository.Images[digest] = new(digest, Manifest.OciImage, null, null, 1, 1, Now - TimeSpan.FromDays(images - i), [], null);
            foreach (var tag in tags(i)) repository.Tags[tag] = digest;
        }
        return repository;
    }
}
