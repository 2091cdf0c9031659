using Quorum.Models.Elasticsearch;
using Quorum.Models.Kernel;

namespace Quorum.Models.Tests.Elasticsearch;

public sealed class ByteRateTests
{
    private static readonly string[] Parts = ["0", "1", "9999999999", "-", ".", "e", "b", "k", "MB", "p", " ", "NaN", "∞"];

    [Theory]
    [InlineData("40mb", 40L << 20)]
    [InlineData(" 1.5G ", 3L << 29)]
    [InlineData("7b", 7L)]
    [InlineData("0", long.MaxValue)]
    [InlineData("-1", long.MaxValue)]
    [InlineData(null, null)]
    public void Rate_AsElasticsearchTakesIt_IsItsBytes(string? text, long? bytes) => Assert.Equal(bytes, ByteRate.Parse(text));

    /// <summary>The parsed rate must never be zero, because callers divide by it.</summary>
    [Fact]
    public void Rate_OfAnyText_IsUnsetOrAboveZero()
    {
        var random = new SeededRandom(1);
        for (var number = 0; number < 2000; number++)
        {
            var text = string.Concat(Enumerable.Range(0, number % 7).Select(_ => Parts[random.NextUInt64() % (ulong)Parts.Length]));
            Assert.True(ByteRate.Parse(text) is null or > 0, text);
        }
    }
}
