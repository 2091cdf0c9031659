using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Features.Logins;

namespace Quorum.Tests.Pipeline.SmokeTestCluster;

public sealed class KeyExpiryTests
{
    private static readonly DateTimeOffset CreatedAt = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(null, 9999, null)]
    [InlineData(365, 243, null)]
    [InlineData(365, 244, "expires on 2028-01-01")]
    [InlineData(9, 5, null)]
    [InlineData(9, 6, "expires on 2027-01-10")]
    [InlineData(9, 9, "expired on 2027-01-10")]
    public void Key_OnADayOfItsLife_IsWarnedOfInTime(int? lifetimeDays, int day, string? phrase)
    {
        var metadata = new JsonObject { [ClusterAccounts.AccountKey] = "shop", [ApiKeySetting.Field] = "true" };
        var expiration = lifetimeDays is null ? (long?)null : CreatedAt.AddDays(lifetimeDays.Value).ToUnixTimeMilliseconds();
        var key = new ApiKeyInfo("id", "elastic", CreatedAt.ToUnixTimeMilliseconds(), Invalidated: false, "shop-a", expiration, metadata);

        var now = CreatedAt.AddDays(day);

        var expiries = KeyExpiries.Of([new("shop-a", [], metadata)], [key], now);

        var warning = expiries.SingleOrDefault(expiry => expiry.IsDue(now))?.Describe(now);
        if (phrase is null) Assert.Null(warning);
        else Assert.Contains(phrase, warning);
    }

    [Fact]
    public void Choice_OfAnyText_IsRefusedOrReadsBackAsItIsStored()
    {
        string[] pieces = ["true", "no", "d", "0", "9", "36", "-", "+", " ", "D", "٣", "99999999999", ""];
        var random = new Random(1);
        var choices = Enumerable.Range(0, 5000)
            .Select(_ => ApiKeySetting.Parse(string.Concat(random.GetItems(pieces, random.Next(4)))))
            .OfType<ApiKeySetting>().ToList();

        Assert.Contains(new ApiKeySetting(IsWanted: true, 36), choices);
        Assert.All(choices, choice => Assert.Equal(choice, ApiKeySetting.Parse($"{choice}")));
        Assert.All(choices, choice => Assert.InRange(choice.Days ?? 1, 1, 3650));
    }
}
