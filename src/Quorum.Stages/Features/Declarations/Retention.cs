using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Input.Values;
using Quorum.Features.Snapshots.Choice;

namespace Quorum.Features.Declarations;

/// <summary>Finds changes that would make the cluster delete documents or snapshots sooner.</summary>
internal static class Retention
{
    /// <summary>Separates the description of a change from the names of the data that it affects.</summary>
    public const string AffectedSeparator = ", which affects the existing ";

    private const double ForEver = double.PositiveInfinity;
    private const string DeleteActionPath = "policy.phases.delete.actions.delete";
    private const string DeleteAgePath = "policy.phases.delete.min_age";
    private const string PolicyNamePath = "template.settings.lifecycle.name";

    /// <summary>
    /// The retention fields of policies, templates and cluster settings. Lowering any of them deletes data sooner. Each field maps to the
    /// number that Quorum assumes when the field is not set.
    /// </summary>
    private static readonly Dictionary<string, double> DefaultsByPath = new()
    {
        [DeleteAgePath] = 0,

        // The delete phase's min_age counts from the rollover, so an earlier rollover deletes data sooner.
        ["policy.phases.hot.actions.rollover.max_age"] = 0,
        ["retention.expire_after"] = ForEver,
        ["retention.max_count"] = ForEver,
        ["retention.min_count"] = 0,
        ["template.lifecycle.data_retention"] = ForEver,
        ["template.data_stream_options.failure_store.lifecycle.data_retention"] = ForEver,
        ["data_streams.lifecycle.retention.default"] = ForEver,
        ["data_streams.lifecycle.retention.failures_default"] = ForEver,
        ["data_streams.lifecycle.retention.max"] = ForEver,
    };

    /// <summary>Describes how a change to a policy, template or setting would delete data sooner.</summary>
    /// <param name="currentDefinitions">The cluster's current templates and policies, for looking up inherited retention.</param>
    /// <param name="finalDefinitions">The templates and policies after the deployment.</param>
    /// <returns>Phrases such as "let lifecycle policy logs delete indices after 7d".</returns>
    public static IEnumerable<string> DescribeReductions(
        Change change, IReadOnlyDictionary<Id, Definition> currentDefinitions, IReadOnlyDictionary<Id, Definition> finalDefinitions) =>
        change is { ChangesCluster: true, Wanted: { } wanted }
            ? DescribeReductions(change.Stored, wanted, currentDefinitions, finalDefinitions)
            : [];

    /// <inheritdoc cref="DescribeReductions(Change, IReadOnlyDictionary{Id, Definition}, IReadOnlyDictionary{Id, Definition})"/>
    public static IEnumerable<string> DescribeReductions(
        Definition? stored, Definition wanted, IReadOnlyDictionary<Id, Definition> currentDefinitions,
        IReadOnlyDictionary<Id, Definition> finalDefinitions)
    {
        var before = stored is null ? null : ValuesOf(stored, currentDefinitions);
        var after = ValuesOf(wanted, finalDefinitions);

        // Switching a template to a lifecycle policy that keeps as much does not shorten retention.
        if (PolicyOf(after, finalDefinitions) is { } policy)
        {
            var formerPolicy = JsonTree.Flatten(PolicyOf(before, currentDefinitions)?.Body ?? new JsonObject());
            if (!DescribeReductions(policy.Id, formerPolicy, JsonTree.Flatten(policy.Body)).Any()) after.Remove(PolicyNamePath);
        }

        return DescribeReductions(wanted.Id, before, after);

        static Definition? PolicyOf(Dictionary<string, string>? template, IReadOnlyDictionary<Id, Definition> all) =>
            all.GetValueOrDefault(new(Kind.Ilm, template?.GetValueOrDefault(PolicyNamePath) ?? ""));
    }

    public static string Affecting(string cut, IEnumerable<string> data) => cut + AffectedSeparator + RestoreSelection.Listed(data);

    /// <param name="newer">The number of the policy's snapshots that are newer than this one.</param>
    public static bool DeletesSnapshot(Definition policy, TimeSpan? age, int newer)
    {
        var values = JsonTree.Flatten(policy.Body);
        var isExpired = age?.TotalMilliseconds > Limit("retention.expire_after") && newer >= Limit("retention.min_count");
        return isExpired || newer >= Limit("retention.max_count");

        double Limit(string path) => Amount(values.GetValueOrDefault(path), DefaultsByPath[path]);
    }

    /// <summary>Describes how a new policy would delete the indices that already name it, as restored indices can.</summary>
    public static IEnumerable<string> ReductionsForExisting(Change change, IEnumerable<IndexSettings> indices)
    {
        if (change is not { Verb: Verb.Create, Wanted: { } wanted } || change.Id.Kind != Kind.Ilm) return [];

        var policy = JsonTree.Flatten(wanted.Body);
        var managedIndices = indices
            .Where(index => index[IlmSettings.PolicySetting] == change.Id.Name)
            .Select(index => index.Name)
            .ToList();
        if (managedIndices is [] || !HasDeleteAction(policy)) return [];

        return [Affecting(DescribeDeletion(change.Id, policy), managedIndices)];
    }

    /// <param name="before">The definition's previous values, keyed by path, or null if the definition is new.</param>
    /// <inheritdoc cref="DescribeReductions(Change, IReadOnlyDictionary{Id, Definition}, IReadOnlyDictionary{Id, Definition})"/>
    public static IEnumerable<string> DescribeReductions(Id id, Dictionary<string, string>? before, Dictionary<string, string> after)
    {
        // A new lifecycle policy deletes nothing until a template or an index uses it, and both are checked separately.
        if (id.Kind == Kind.Ilm && (before is null || !HasDeleteAction(after))) return [];
        if (id.Kind == Kind.Ilm && !HasDeleteAction(before!)) return [DescribeDeletion(id, after)];

        // Choose between the wordings "set a retention" and "shorten a retention". A cluster setting always gets "shorten", because it had
        // a default value even before it was declared.
        var isNew = before is null && id.Kind != Kind.Setting;
        return
            from path in DefaultsByPath.Keys.Append(PolicyNamePath)
            let old = before?.GetValueOrDefault(path)
            let next = after.GetValueOrDefault(path)
            where MayDeleteSooner(path, old, next)
            select isNew
                ? $"set a retention in the new {id}: {path} {next}"
                : $"shorten a retention of {id}: {path} {old ?? "(none)"} → {next ?? "(none)"}";
    }

    private static Dictionary<string, string> ValuesOf(Definition definition, IReadOnlyDictionary<Id, Definition> all)
    {
        if (definition.Id.Kind == Kind.Setting)
            return JsonTree.Flatten(new JsonObject { [definition.Id.Name] = definition.Body.DeepClone() });

        // Later components override earlier components, and the template overrides them all.
        var names = definition.Body["composed_of"] as JsonArray ?? [];
        var components = names.Select(name => all.GetValueOrDefault(new(Kind.Component, $"{name}"))).OfType<Definition>();
        var values = new Dictionary<string, string>();
        foreach (var (path, value) in components.Append(definition).SelectMany(part => JsonTree.Flatten(part.Body)))
            values[path] = value;
        return values;
    }

    private static string DescribeDeletion(Id id, Dictionary<string, string> policy) =>
        $"let {id} delete indices after {policy.GetValueOrDefault(DeleteAgePath, "0d")}";

    private static bool HasDeleteAction(Dictionary<string, string> policy) =>
        policy.Keys.Any(path => path.StartsWith(DeleteActionPath, StringComparison.Ordinal));

    /// <summary>
    /// Returns whether the new value may cause data to be deleted sooner. Always true for a switch to a different lifecycle policy, because
    /// this method sees only the policies' names.
    /// </summary>
    private static bool MayDeleteSooner(string path, string? old, string? next) => path == PolicyNamePath
        ? next is { Length: > 0 } && next != old
        : Amount(next, DefaultsByPath[path]) < Amount(old, DefaultsByPath[path]);

    private static double Amount(string? text, double defaultAmount)
    {
        var amount = text is null ? null : EsValue.Integer(text) ?? EsValue.Milliseconds(text);
        return amount is null or < 0 ? defaultAmount : amount.Value;
    }
}
