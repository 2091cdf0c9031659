using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Quorum.LocalCloud.Protocol;

/// <summary>Reads tags and validates them against the limits in the API models of ECS, IAM and SSM.</summary>
internal static partial class TagLimits
{
    private const int MaxTags = 50, MaxKeyLength = 128, MaxValueLength = 256;

    /// <param name="taggedObject">The request or resource that has the tags. Field names are capitalized in some services and not in
    /// others.</param>
    public static List<(string Key, string Value)> TagsOf(JsonNode taggedObject) => (taggedObject["tags"] ?? taggedObject["Tags"]) switch
    {
        JsonObject map => [.. map.Select(tag => (tag.Key, $"{tag.Value}"))],
        JsonArray list => [.. list.Select(tag => ($"{tag!["key"] ?? tag["Key"] ?? tag["TagKey"]}", ValueOf(tag)))],
        _ => [],
    };

    /// <returns>The reason why AWS would reject the tags, or null if they are valid.</returns>
    public static string? Problem(List<(string Key, string Value)> tags)
    {
        if (tags.Count > MaxTags) return $"A resource can have {MaxTags} tags.";
        if (tags.DistinctBy(tag => tag.Key).Count() < tags.Count) return "A key is among the tags twice.";

        return tags.Where(IsInvalid).Select(tag => $"The tag '{tag.Key}' is not valid.").FirstOrDefault();
    }

    private static string ValueOf(JsonNode tag) => $"{tag["value"] ?? tag["Value"] ?? tag["TagValue"]}";

    private static bool IsInvalid((string Key, string Value) tag) =>
        tag.Key.Length is 0 or > MaxKeyLength
        || tag.Value.Length > MaxValueLength
        || tag.Key.StartsWith("aws:", StringComparison.OrdinalIgnoreCase)
        || !AllowedPattern.IsMatch(tag.Key + tag.Value);

    [GeneratedRegex(@"^[\p{L}\p{Z}\p{N}_.:/=+\-@]*\z")]
    private static partial Regex AllowedPattern { get; }
}
