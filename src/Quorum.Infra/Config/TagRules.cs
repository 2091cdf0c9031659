using System.Text.RegularExpressions;

namespace Quorum.Infra.Config;

/// <summary>Validates the team's tags. The tags are applied in every AWS service, so the strictest service's limits apply.</summary>
internal static partial class TagRules
{
    /// <summary>AWS allows 50 tags per resource, and Quorum uses up to three.</summary>
    public const int MaxTags = 47;

    private const int MaxKeyLength = 128, MaxValueLength = 256;

    private static readonly string[] QuorumKeys = ["Name", "quorum:cluster", "quorum:role", "quorum:slot"];

    public static IEnumerable<ConfigProblem> Problems(InfraConfig config)
    {
        if (config.Tags.Count > MaxTags)
            yield return new("tags", $"({config.Tags.Count} tags)", $"expected at most {MaxTags}: AWS allows 50, including Quorum's own");

        var seen = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (var (key, value) in config.Tags.Take(MaxTags))
        {
            var expectation = seen.Add(key)
                ? UnmetRequirement(key, value)
                : "each key only once; another of your tags has the same key in a different case, and IAM ignores case";
            if (expectation is not null) yield return new("tags", $"{{ \"{key}\": \"{value}\" }}", $"expected {expectation}");
        }

        foreach (var pattern in config.IgnoreTags)
        {
            if (KeysOf(config).FirstOrDefault(key => Covers(pattern, key)) is { } own)
            {
                yield return new(
                    "ignoreTags", $"[\"{pattern}\"]", $"Quorum sets {own} itself and cannot ignore that tag; narrow or remove this entry");
            }
        }
    }

    /// <summary>Returns the keys of Quorum's own tags and of the tags that the team has configured.</summary>
    public static IEnumerable<string> KeysOf(InfraConfig config) => QuorumKeys.Concat(config.Tags.Keys);

    /// <param name="pattern">An exact tag key, or a prefix followed by an asterisk, such as <c>backup:*</c>.</param>
    public static bool Covers(string pattern, string key) =>
        pattern.EndsWith('*') ? key.StartsWith(pattern[..^1], StringComparison.Ordinal) : key == pattern;

    private static string? UnmetRequirement(string key, string value)
    {
        if (key.Length is 0 or > MaxKeyLength) return $"a key of 1 to {MaxKeyLength} characters";
        if (value.Length > MaxValueLength) return $"a value of up to {MaxValueLength} characters";
        if (ReservedPattern.IsMatch(key)) return "a different key, because \"Name\" and the prefixes \"quorum:\" and \"aws:\" are reserved";
        if (value.StartsWith("aws:", StringComparison.OrdinalIgnoreCase)) return "a value that does not begin with \"aws:\"";
        if (!AllowedPattern.IsMatch(key + value))
            return "letters, digits, spaces and _ . : / = + - @, because IAM, ECS and SSM allow no others";
        if (key != key.Trim() || value != value.Trim()) return "no space before or after the key and the value";

        return null;
    }

    [GeneratedRegex(@"^(name\z|quorum:|aws:)", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex ReservedPattern { get; }

    [GeneratedRegex(@"^[\p{L}\p{Z}\p{N}_.:/=+\-@]*\z")]
    private static partial Regex AllowedPattern { get; }
}
