using System.Text.RegularExpressions;

namespace Quorum.Features.Images.Config;

/// <summary>Finds the retentions of data streams that an image gives to its nodes.</summary>
internal static partial class NodeRetentions
{
    public const string Prefix = "data_streams.lifecycle.retention.";

    public static bool IsRetention(string setting) => setting.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>Returns the retentions that a step of the Dockerfile mentions, as when it appends a line to the settings file.</summary>
    public static IEnumerable<EffectiveSetting> InStep(int line, string text) =>
        from match in Assignment().Matches(text)
        select new EffectiveSetting("Dockerfile", line, match.Groups["name"].Value, match.Groups["value"].Value);

    [GeneratedRegex(@"(?<name>data_streams\.lifecycle\.retention\.\w+)[""']?\s*[:=][\s""']*(?<value>[-\w]*)")]
    private static partial Regex Assignment();
}
