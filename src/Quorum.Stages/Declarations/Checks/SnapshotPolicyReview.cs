using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Declarations.Known;
using Quorum.Foundation;

namespace Quorum.Declarations.Checks;

/// <summary>Checks a snapshot policy as Elasticsearch does. <see cref="Objections"/> checks its schedule.</summary>
internal sealed partial class SnapshotPolicyReview(SourceFile file, FieldCheck fields, Version version)
{
    public const string Fields = "name:text! schedule:text! repository:text! config{} retention{} " + Patience;

    private const string Patience = "unhealthy_if_no_snapshot_within";
    private const string ForbiddenInNames = " \"*,/<>?\\|#";

    /// <summary>Elasticsearch adds the policy's name to the metadata, and allows 1024 bytes in all.</summary>
    private const int MaxMetadataBytes = 1024;

    public void Check(JsonNode policy)
    {
        var problem = NameProblem($"{policy["name"]}");
        if (problem is not null) file.Refuse(policy["name"], problem.What, problem.Remedy);

        if (policy["retention"] is { } retention) CheckRetention(retention);
        if (policy["config"]?["metadata"] is { } metadata) CheckMetadata(metadata);

        // Earlier versions ignore the field.
        if (policy[Patience] is { } patience && version.Major >= 9) CheckPatience(patience, $"{policy["schedule"]}");
    }

    private static Problem? NameProblem(string name)
    {
        Remedy example = "write one such as <nightly-{now/d}>";
        var hasBrackets = name.StartsWith('<') && name.EndsWith('>');
        var resolved = hasBrackets ? DateMath().Replace(name[1..^1], SampleDate) : name;

        if (hasBrackets && resolved.AsSpan().ContainsAny('{', '}') && !name.Contains('\\'))
            return new($"the name {name} has a date that Elasticsearch cannot read", example);
        if (!hasBrackets && name.Contains("{now/", StringComparison.Ordinal))
            return new($"the name {name} has a date, but no < and > around it", $"write <{name.Trim('<', '>')}>");

        // A backslash keeps a brace from beginning a date, and is no part of the name.
        if (hasBrackets) resolved = resolved.Replace("\\", "", StringComparison.Ordinal);

        var forbidden = resolved.FirstOrDefault(ForbiddenInNames.Contains);
        if (forbidden != default) return new($"a snapshot's name cannot contain '{forbidden}'", example);
        if (resolved.Any(char.IsUpper)) return new($"the name {name} gives upper-case letters", example);
        return name.StartsWith('_') ? new("a snapshot's name cannot begin with _", example) : null;
    }

    /// <summary>
    /// Returns a text with the characters that the date will have. Names of months and days have capitals.
    /// </summary>
    private static string SampleDate(Match date)
    {
        var format = date.Groups["format"].Value.Split('|')[0];
        var hasWords = format.Contains("MMM", StringComparison.Ordinal) || format.AsSpan().ContainsAny("EaT");
        return hasWords ? "Jan" : format.ToLowerInvariant();
    }

    private void CheckRetention(JsonNode retention)
    {
        if (!fields.Check(retention, "retention", "expire_after:time min_count:count max_count:count")) return;

        var least = retention["min_count"];
        var most = retention["max_count"];

        // Elasticsearch cuts a fraction off.
        if (Math.Truncate(EsValue.Number($"{least}") ?? 0) > EsValue.Number($"{most}"))
            file.Refuse(least, $"min_count {least} is above max_count {most}", "lower it, or raise max_count");
    }

    private void CheckMetadata(JsonNode metadata)
    {
        if (metadata is not JsonObject map)
            file.Refuse(metadata, "metadata is not an object", "write { … }");
        else if (map.ContainsKey("policy"))
            file.Refuse(map, "Elasticsearch itself writes metadata.policy", "delete it");
        else if (Encoding.UTF8.GetByteCount(map.ToJsonString()) > MaxMetadataBytes)
            file.Refuse(map, $"metadata has more than {MaxMetadataBytes} bytes", "shorten it");
    }

    private void CheckPatience(JsonNode patience, string schedule)
    {
        var problem = Shape.Named("time").ProblemWith(Patience, patience);
        var gap = new Cron(schedule).Gap;
        if (problem is null && EsValue.Milliseconds($"{patience}") < gap?.TotalMilliseconds)
            problem = new($"{Patience} is shorter than the time between two snapshots", "raise it");

        if (problem is not null) file.Refuse(patience, problem.What, problem.Remedy);
    }

    [GeneratedRegex(@"(?<!\\)\{(now|[0-9][^{}|]*\|\|)(([+-][0-9]*|/)[yMwdhHms])*(\{(?<format>[^{}]+)\})?\}")]
    private static partial Regex DateMath();
}
