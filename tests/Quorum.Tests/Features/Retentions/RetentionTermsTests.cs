using Quorum.Features.Retentions;

namespace Quorum.Tests.Features.Retentions;

public sealed class RetentionTermsTests
{
    [Theory]
    [InlineData("data_retention=30d", "7d", null, "data_retention=30d")]
    [InlineData("enabled=true", "7d", null, "data_retention=7d")]
    [InlineData("data_retention=30d", null, "14d", "data_retention=14d")]
    [InlineData("data_retention=2d", null, "14d", "data_retention=2d")]
    [InlineData("data_retention=0d", null, "14d", "data_retention=0d")]
    [InlineData("data_retention=30d", null, "-1", "data_retention=30d")]
    [InlineData("enabled=true downsampling={}", null, null, "")]
    [InlineData("enabled=true downsampling.0.after=1d", null, null, "downsampling.0.after=1d")]
    [InlineData("enabled=false data_retention=30d", "7d", "14d", "")]
    [InlineData(null, "7d", "14d", "")]
    public void Stream_WithLimitsFromSeveralSources_HasTheOneInEffect(string? lifecycle, string? byDefault, string? max, string expected)
    {
        var terms = RetentionTerms.OfStream(lifecycle is null ? null : Values(lifecycle), byDefault, max);

        Assert.Equal(Values(expected), terms.Fields);
    }

    [Theory]
    [InlineData("schedule=1h name=a config.partial=true retention.min_count= retention.max_count=9", "schedule=1h retention.max_count=9")]
    [InlineData("schedule=1h retention={}", "")]
    public void SnapshotPolicy_WithOtherFields_KeepsOnlyThoseThatCanDelete(string policy, string expected) =>
        Assert.Equal(Values(expected), RetentionTerms.OfSnapshotPolicy(Values(policy)).Fields);

    [Fact]
    public void LossyAction_BesideALosslessOne_Counts() =>
        Assert.True(new RetentionTerms(Values("hot.rollover=on warm.downsample=on")).HasLossyAction);

    private static Dictionary<string, string> Values(string fields) => fields
        .Split(' ', StringSplitOptions.RemoveEmptyEntries)
        .Select(field => field.Split('='))
        .ToDictionary(field => field[0], field => field[1]);
}
