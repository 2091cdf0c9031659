using System.Text.Json.Nodes;
using Quorum.Base.Input.Values;
using Quorum.Features.Images.Config;

namespace Quorum.Features.Declarations.Fit;

/// <summary>Finds the ages that delete data and have the unit <c>m</c>, which people write for months. It means minutes.</summary>
internal static class AmbiguousAges
{
    private const int DaysInAMonth = 30;

    private static readonly string[] PhasesFromLast = ["delete", "frozen", "cold", "warm", "hot"];

    public static IEnumerable<Incompatibility> FindIn(Definition definition) =>
        from age in DeletingAges(definition)
        where age.Value.EndsWith('m')
        let minutes = EsValue.Milliseconds(age.Value) / TimeSpan.MillisecondsPerMinute
        where minutes > 0
        select new Incompatibility(
            definition,
            $"{age.Key}: {age.Value} is ambiguous, because m means minutes, not months",
            $"write {minutes * DaysInAMonth}d if you mean months, or {minutes * TimeSpan.SecondsPerMinute}s if you mean minutes");

    private static IEnumerable<KeyValuePair<string, string>> DeletingAges(Definition definition)
    {
        var (kind, name) = definition.Id;
        if (kind == Kind.Setting) return NodeRetentions.IsRetention(name) ? [new(name, $"{definition.Body}")] : [];
        if (kind == Kind.Ilm) return AgeOfDeletion(definition.Body);
        if (kind != Kind.Slm && kind != Kind.Component && kind != Kind.Template) return [];

        return JsonTree.Flatten(definition.Body).Where(value => value.Key is "retention.expire_after"
            or "template.lifecycle.data_retention" or "template.data_stream_options.failure_store.lifecycle.data_retention");
    }

    /// <summary>A phase without an age begins when the previous one ends, so the last age in the policy decides.</summary>
    private static IEnumerable<KeyValuePair<string, string>> AgeOfDeletion(JsonNode policy)
    {
        if (policy["policy"]?["phases"]?["delete"]?["actions"]?["delete"] is null) return [];

        var values = JsonTree.Flatten(policy);
        return PhasesFromLast.Select(phase => $"policy.phases.{phase}.min_age")
            .Append("policy.phases.hot.actions.rollover.max_age")
            .Select(path => KeyValuePair.Create(path, values.GetValueOrDefault(path, "")))
            .Where(age => EsValue.Milliseconds(age.Value) > 0)
            .Take(1);
    }
}
