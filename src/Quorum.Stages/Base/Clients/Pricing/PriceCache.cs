using System.Text.Json;

namespace Quorum.Base.Clients.Pricing;

/// <summary>
/// Caches one region's prices from the AWS Price List in a file. File errors are ignored, because the prices can be requested again.
/// </summary>
internal sealed class PriceCache(string root, string region)
{
    public static readonly TimeSpan AgeLimit = TimeSpan.FromDays(7);

    private static readonly JsonSerializerOptions Json = new() { RespectRequiredConstructorParameters = true };

    private readonly string _file = Path.Combine(root, ".nuke", "temp", "prices", $"{region}.json");

    /// <returns>The prices that have not expired, by their product's cache key.</returns>
    public Dictionary<string, ListedPrice> Read(DateTimeOffset now)
    {
        try
        {
            var bytes = File.ReadAllBytes(_file);
            var stored = JsonSerializer.Deserialize<Dictionary<string, ListedPrice>>(bytes, Json) ?? [];
            return stored.Where(each => IsUsable(each.Value, now)).ToDictionary();
        }
        catch (Exception failure) when (failure is JsonException or IOException or UnauthorizedAccessException)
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
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Without the cache file, the next run requests the prices again.
        }
    }

    private static bool IsUsable(ListedPrice? price, DateTimeOffset now)
    {
        if (price is null || price.Month <= 0) return false;

        return price.Read <= now && now - price.Read < AgeLimit;
    }
}

/// <param name="Month">The monthly price, or null if the Price List had none.</param>
internal sealed record ListedPrice(decimal? Month, DateTimeOffset Read);
