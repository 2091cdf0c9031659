using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Base.Input.Values;
using Quorum.Foundation;

namespace Quorum.Features.Declarations.Checks;

/// <summary>Checks a snapshot policy as Elasticsearch does. <see cref="DefinitionValidator"/> checks its schedule.</summary>
internal sealed partial class SnapshotPolicyReview(SourceFile file, FieldCheck fields, Version version)
{
    public const string Fields = "name:text! schedule:text! repository:text! config{} retention{} " + UnhealthyAfterField;

    private const string UnhealthyAfterField = "unhealthy_if_no_snapshot_within";
    private const string ConfigFields = "indices:names feature_states:texts partial:flag include_global_state:flag metadata "
        + "expand_wildcards:names ignore_unavailable:flag allow_no_indices:flag ignore_throttled:flag";

    private const string ForbiddenInNames = " \"*,/<>?\\|#";

    /// <summary>Elasticsearch adds the policy's name to the metadata, and allows 1024 bytes in all.</summary>
    private const int MaxMetadataBytes = 1024;

    public void Check(JsonNode policy)
    {
        var problem = NameProblem($"{policy["name"]}");
        if (problem is not null) file.Refuse(policy["name"], problem.What, problem.Remedy);

        if (version < Cron.FirstVersionWithIntervals && new Cron($"{policy["schedule"]}").Interval is not null)
            file.Refuse(
                policy["schedule"],
                $"a time span as the schedule needs Elasticsearch {Cron.FirstVersionWithIntervals} or later",
                "write a schedule such as 0 0 0/6 * * ? (every six hours)");

        if (policy["retention"] is { } retention) CheckRetention(retention);
        if (policy["config"] is { } config) CheckConfig(config);

        // Elasticsearch ignores this field before version 9.
        if (policy[UnhealthyAfterField] is { } unhealthyAfter && version.Major >= 9)
            CheckUnhealthyAfter(unhealthyAfter, $"{policy["schedule"]}");
    }

    private static Problem? NameProblem(string name)
    {
        Remedy example = "write a name such as <nightly-{now/d}>";
        var hasBrackets = name.StartsWith('<') && name.EndsWith('>');
        var resolved = hasBrackets ? DateMath().Replace(name[1..^1], SampleDate) : name;

        if (hasBrackets && resolved.AsSpan().ContainsAny('{', '}') && !name.Contains('\\'))
            return new($"the name {name} has date math that Elasticsearch cannot parse", example);
        if (!hasBrackets && name.Contains("{now/", StringComparison.Ordinal))
            return new($"the name {name} has date math, but is not enclosed in < and >", $"write <{name.Trim('<', '>')}>");

        // A backslash only escapes a brace, and is not part of the snapshot's name.
        if (hasBrackets) resolved = resolved.Replace("\\", "", StringComparison.Ordinal);

        var forbidden = resolved.FirstOrDefault(ForbiddenInNames.Contains);
        if (forbidden != default) return new($"a snapshot's name cannot contain '{forbidden}'", example);
        if (resolved.Any(char.IsUpper)) return new($"the name {name} would put upper-case letters in a snapshot's name", example);
        return name.StartsWith('_') ? new("a snapshot's name cannot begin with _", example) : null;
    }

    /// <summary>
    /// Returns sample text to replace the date math in a snapshot name, so that the name's characters can be validated. For example, the
    /// format MMM gives "Jan", whose capital letter is not allowed.
    /// </summary>
    private static string SampleDate(Match date)
    {
        var format = date.Groups["format"].Value.Split('|')[0];
        var hasTextFields = format.Contains("MMM", StringComparison.Ordinal) || format.AsSpan().ContainsAny("EaT");
        return hasTextFields ? "Jan" : format.ToLowerInvariant();
    }

    private void CheckRetention(JsonNode retention)
    {
        if (!fields.Check(retention, "retention", "expire_after:time min_count:count max_count:count")) return;

        var min = retention["min_count"];
        var max = retention["max_count"];

        // Elasticsearch truncates decimals.
        if (Math.Truncate(EsValue.Number($"{min}") ?? 0) > EsValue.Number($"{max}"))
            file.Refuse(min, $"min_count {min} is above max_count {max}", "lower min_count, or raise max_count");
    }

    // Elasticsearch ignores an unknown key here, and leaves out of every snapshot what a pattern does not match.
    private void CheckConfig(JsonNode config)
    {
        file.ReadLinesAsItems(config, "indices", "feature_states");
        if (!fields.Check(config, "config", ConfigFields)) return;
        if (config["metadata"] is { } metadata) CheckMetadata(metadata);

        // A single string is split at its commas, but not trimmed. The items of a list are not split.
        var indices = config["indices"];
        file.RefuseEach(indices, ProblemWithIndex, indices is JsonArray ? null : $"{indices}".Split(','));
    }

    private Problem? ProblemWithIndex(string pattern) => version.Major >= 8 && SystemIndex().IsMatch(pattern)
        ? new(
            $"{pattern} is a system index, so every snapshot of this policy would fail",
            "delete it, and list its feature, such as security or kibana, under feature_states")
        : IndexPattern.ProblemWith(pattern);

    private void CheckMetadata(JsonNode metadata)
    {
        if (metadata is not JsonObject map)
            file.Refuse(metadata, "metadata is not an object", "write { … }");
        else if (map.ContainsKey("policy"))
            file.Refuse(map, "metadata.policy is reserved for Elasticsearch", "delete it");
        else if (Encoding.UTF8.GetByteCount(map.ToJsonString()) > MaxMetadataBytes)
            file.Refuse(map, $"metadata has more than {MaxMetadataBytes} bytes", "shorten it");
    }

    private void CheckUnhealthyAfter(JsonNode unhealthyAfter, string schedule)
    {
        var problem = FieldType.FindByName("time").ProblemWith(UnhealthyAfterField, unhealthyAfter);
        var interval = new Cron(schedule).Intervals.Cast<TimeSpan?>().Max();
        if (problem is null && EsValue.Milliseconds($"{unhealthyAfter}") < interval?.TotalMilliseconds)
            problem = new($"{UnhealthyAfterField} is shorter than the time between two snapshots", $"increase {UnhealthyAfterField}");

        if (problem is not null) file.Refuse(unhealthyAfter, problem.What, problem.Remedy);
    }

    [GeneratedRegex(@"(?<!\\)\{(now|[0-9][^{}|]*\|\|)(([+-][0-9]*|/)[yMwdhHms])*(\{(?<format>[^{}]+)\})?\}")]
    private static partial Regex DateMath();

    // Elasticsearch refuses only the exact name of a system index, and neither its alias nor a pattern.
    [GeneratedRegex("""
        \A\.((security(-tokens|-profile)?|synonyms|query-rules|transform-internal|ml-inference|fleet-[a-z-]+)-[0-9]+ | kibana_[\w.]*[0-9]
        | tasks | async-search | geoip_databases | (triggered_)?watches | logstash | ml-(config|meta) | apm-agent-configuration)\z
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex SystemIndex();
}
