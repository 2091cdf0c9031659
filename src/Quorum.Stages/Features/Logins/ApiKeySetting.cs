using System.Globalization;
using System.Text.Json.Nodes;

namespace Quorum.Features.Logins;

/// <summary>Whether a login has an API key, and for how long each of its keys works.</summary>
/// <param name="Days">Null means that the keys do not expire.</param>
internal sealed record ApiKeySetting(bool IsWanted, int? Days = null)
{
    /// <summary>The user metadata field that stores the API key setting. It is absent for a login without a key.</summary>
    public const string Field = "quorum_api_key";

    public const string ChoicesText = "true, false, or the API key's lifetime in days with the suffix d, from 1d to 3650d";

    private const int MaxDays = 3650;

    public static ApiKeySetting None { get; } = new(IsWanted: false);

    /// <returns>Null unless the text is one of <see cref="ChoicesText"/>.</returns>
    public static ApiKeySetting? Parse(string? text)
    {
        var word = text?.ToLowerInvariant();
        if (word is "true" or "yes" or "on") return new(IsWanted: true);
        if (word is "false" or "no" or "off") return None;
        if (word is not [.. var number, 'd'] || !number.All(char.IsAsciiDigit)) return null;

        var isNumber = int.TryParse(number, CultureInfo.InvariantCulture, out var days);
        return isNumber && days is >= 1 and <= MaxDays ? new(IsWanted: true, days) : null;
    }

    /// <summary>Reads from an Elasticsearch user's metadata whether the user should have an API key, and with what lifetime.</summary>
    public static ApiKeySetting FromMetadata(JsonNode? metadata) => Parse(metadata?[Field]?.ToString()) ?? None;

    public override string ToString()
    {
        if (Days is not null) return $"{Days}d";
        return IsWanted ? "true" : "false";
    }
}
