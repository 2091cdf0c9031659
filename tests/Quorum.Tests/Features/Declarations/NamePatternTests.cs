using Quorum.Features.Declarations.Known;

namespace Quorum.Tests.Features.Declarations;

public sealed class NamePatternTests
{
    [Theory]
    [InlineData("sho?", "shop", true)]
    [InlineData(@"shop\-1", "shop-1", false)]
    [InlineData("/sho/", "shop", false)]
    [InlineData("/a|shop/", "shop", true)]
    [InlineData("/^shop$/", "shop", false)]
    [InlineData(@"/[a-s]\w{3}/", "shop", true)]
    [InlineData("/~(shop-.*)/", "shop-1", false)]
    [InlineData(@"/@&~(\..*)/", "shop", true)]
    [InlineData(@"/@&~(\..*)/", ".shop", false)]
    public void Pattern_OfARole_MatchesAsInLucene(string text, string name, bool matches)
    {
        var pattern = NamePattern.Of(text);

        Assert.True(pattern.IsModelled);
        Assert.Equal(matches, pattern.Matches(name));
    }

    [Theory]
    [InlineData("/a<1-9>/")]
    [InlineData("/(?i)a/")]
    [InlineData("/a+?/")]
    [InlineData("/~(a)|(b)/")]
    public void Pattern_ThatDotNetWouldReadInAnotherWay_IsNotModelled(string text) => Assert.False(NamePattern.Of(text).IsModelled);

    [Fact]
    public void Pattern_OfAnyText_NeverThrowsAndMatchesOnlyWhenModelled()
    {
        var random = new Random(54);
        for (var round = 0; round < 1000; round++)
        {
            var text = new string(random.GetItems(@"ab.*+?()[]{}|&~@^$\-,2<""/".AsSpan(), random.Next(7)));
            foreach (var pattern in new[] { NamePattern.Of(text), NamePattern.Of($"/{text}/") })
                Assert.True(!pattern.Matches("ab") || pattern is { IsModelled: true, IsValid: true }, text);
        }
    }
}
