using System.Text.Json;

namespace Quorum.Pricing;

/// <summary>What the Price List has said of one region. A file that cannot be read or written only costs new requests.</summary>
internal sealed class PriceCache(string root, string region)
{
    public static readonly TimeSpan AgeLimit = TimeSpan.FromDays(7);

    private static readonly JsonSerializerOptions Json = new() { RespectRequiredConstructorParameters = true };

    private readonly string _file = Path.Combine(root, ".nuke", "temp", "prices", $"{region}.json");

    /// <returns>The prices that are young enough, by usage type.</returns>
    public Dictionary<string, ListedPrice> Read(DateTimeOffset now)
    {
        try
        {
            return (JsonSerializer.Deserialize<Dictionary<string, ListedPrice>>(File.ReadAllBytes(_file), Json) ?? [])
                .Where(each => each.Value is { Month: null or > 0 } price && price.Read <= now && now - price.Read < AgeLimit)
                .ToDictionary();
        }
        catch (Exception unread) when (unread is JsonException or IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    public void Write(Dictionary<string, ListedPrice> prices)
    {
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(_file)!);
            File.WriteAllText(_file, JsonSerializer.Serialize(prices, Json));
        }
        catch (Exception unwritten) when (unwritten is IOException or UnauthorizedAccessException)
        {
            // The next run asks again.
        }
    }
}

/// <param name="Month">Null when the list had no price.</param>
internal sealed record ListedPrice(decimal? Month, DateTimeOffset Read);
