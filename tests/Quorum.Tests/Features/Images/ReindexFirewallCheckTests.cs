using Quorum.Features.Images.Config;

namespace Quorum.Tests.Features.Images;

public sealed class ReindexFirewallCheckTests
{
    [Theory]
    [InlineData("old.example.org:9200", "", true)]
    [InlineData("old.example.org:443, other.example.org:9243", "", true)]
    [InlineData("10.7.0.16:9200", "10.7.0.15:9200", true)]
    [InlineData("10.7.0.15:9201", "10.7.0.15:9200", true)]
    [InlineData("10.7.0.15:9200", "10.7.0.15:9200", false)]
    [InlineData("old.example.org:92*", "10.7.0.15:9200", false)]
    [InlineData("old.example.org:443, *.example.org:*, localhost:9200", "", false)]
    [InlineData("old.example.org:9200", null, false)]
    public void Source_ThatTheFirewallBlocks_IsWarnedOf(string sources, string? reindexFrom, bool isBlocked) =>
        Assert.Equal(isBlocked, ReindexFirewallCheck.Check("reindex.remote.whitelist", [sources], reindexFrom) is not null);
}
