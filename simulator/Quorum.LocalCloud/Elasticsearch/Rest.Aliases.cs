using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.LocalCloud.Elasticsearch.Security;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// The alias APIs. Each index stores its own aliases, and every change is validated against the aliases of all other indices.
internal sealed partial class Rest
{
    private const string ChangeAliasesAction = "indices:admin/aliases", WriteIndexField = "is_write_index", RemoveIndex = "remove_index";

    private static readonly string[] AliasFields =
        [WriteIndexField, "is_hidden", "filter", "index_routing", "search_routing"];

    private Route[] AliasRoutes =>
    [
        new("GET", "/{index?}/_alias", "indices:admin/aliases/get", FromState(Aliases), "expand_wildcards")
        {
            TakesHidden = true,
        },
        new("POST", "/_aliases", ChangeAliasesAction, ChangeAliasesAsync, "timeout"),
    ];

    private static List<IndexState> IndicesWithAlias(ClusterState? state, string alias) =>
        state?.Indices.FindAll(index => index.Outline.Aliases.ContainsKey(alias)) ?? [];

    /// <summary>Returns true if an index, a data stream or an alias has this name.</summary>
    private static bool IsNameInUse(ClusterState? state, string name) =>
        WriteIndex(state, name) is not null || IndicesWithAlias(state, name).Count > 0;

    private static JsonNode? AliasField(IndexOutline outline, string alias, string field) =>
        JsonNode.Parse(outline.Aliases[alias])![field];

    internal static bool IsHiddenAlias(IndexOutline outline, string alias) => $"{AliasField(outline, alias, "is_hidden")}" == "true";

    private static IndexState WriteIndexOfAlias(ClusterState state, string alias)
    {
        var members = IndicesWithAlias(state, alias);
        var writeIndex = members.Find(index => $"{AliasField(index.Outline, alias, WriteIndexField)}" == "true");
        if (writeIndex is not null) return writeIndex;
        if (members is [var only] && AliasField(only.Outline, alias, WriteIndexField) is null) return only;

        throw RestError.Argument(
            $"no write index is defined for alias [{alias}]. The write index may be explicitly disabled using "
                + "is_write_index=false or the alias points to multiple indices without one being designated as a "
                + "write index");
    }

    /// <summary>Rejects a request that uses an alias with a filter or routing. The simulator stores both but applies neither.</summary>
    private static void RequirePlainAlias(RestCall call, ClusterState state, string name)
    {
        string[] unsupportedFields = ["filter", "index_routing", "search_routing"];
        if (IndicesWithAlias(state, name).Exists(index => unsupportedFields.Any(key => AliasField(index.Outline, name, key) is not null)))
            throw RestError.NotModelled(call, "an alias with a filter or a routing");
    }

    private static Dictionary<string, JsonNode?> AliasesOf(IndexState index) =>
        index.Outline.Aliases.ToDictionary(alias => alias.Key, alias => JsonNode.Parse(alias.Value));

    private static object Aliases(RestCall call, ClusterState state) => Find(state, call)
        .Where(index => StreamOf(index) is null)
        .ToDictionary(index => index.Name, index => new { aliases = AliasesOf(index) });

    /// <summary>Returns the JSON to store for an alias. <c>routing</c> sets both the index routing and the search routing.</summary>
    private static string AliasJson(JsonNode? given)
    {
        var alias = new JsonObject();
        foreach (var field in AliasFields)
        {
            var value = given?[field]
                ?? (field.EndsWith("_routing", StringComparison.Ordinal) ? given?["routing"] : null);
            if (value is not null) alias[field] = value.DeepClone();
        }
        return alias.ToJsonString();
    }

    private static void RequireFreeForAlias(ClusterState state, string alias)
    {
        if (WriteIndex(state, alias) is null) return;

        throw new RestError(
            400,
            "invalid_alias_name_exception",
            $"Invalid alias name [{alias}]: an index or data stream exists with the same name as the alias");
    }

    /// <param name="changed">The indices to be created or changed, by name.</param>
    /// <param name="removed">The names of the indices that the same change deletes.</param>
    /// <exception cref="RestError">The change would result in conflicting aliases.</exception>
    private static void RequireConsistentAliases(ClusterState state, Dictionary<string, IndexOutline> changed, params string[] removed)
    {
        var all = changed
            .UnionBy(state.Indices.Select(index => KeyValuePair.Create(index.Name, index.Outline)), i => i.Key)
            .ExceptBy(removed, index => index.Key)
            .ToList();
        foreach (var alias in changed.Values.SelectMany(outline => outline.Aliases.Keys).Distinct())
        {
            if (changed.ContainsKey(alias) || (WriteIndex(state, alias) is not null && !removed.Contains(alias)))
                throw IllegalState($"index, alias, and data stream names need to be unique, but [{alias}] is used twice");

            var members = all.FindAll(index => index.Value.Aliases.ContainsKey(alias));
            var writeIndices = members.FindAll(index => $"{AliasField(index.Value, alias, WriteIndexField)}" == "true")
                .ConvertAll(index => index.Key);
            if (writeIndices.Count > 1)
                throw IllegalState($"alias [{alias}] has more than one write index [{string.Join(',', writeIndices)}]");
            if (members.DistinctBy(index => IsHiddenAlias(index.Value, alias)).Count() > 1)
                throw IllegalState($"alias [{alias}] has is_hidden set to true on some indices, and not on others");
        }

        static RestError IllegalState(string reason) => new(500, "illegal_state_exception", reason);
    }

    private Task<RestReply> ChangeAliasesAsync(RestCall call)
    {
        var actions = call.Json("actions")["actions"] as JsonArray ?? throw RestError.Argument("No action specified");
        var missingCount = 0;
        return UpdateAsync(call, Apply, _ => new { acknowledged = true, errors = missingCount > 0 });

        UpdateOutcome Apply(ClusterState state)
        {
            // Indices are deleted first, wherever their actions stand, so that an alias can take the name of one.
            var isRemoval = actions.ToLookup(action => action is JsonObject { Count: 1 } && action[RemoveIndex] is JsonObject);
            string[] removed = [.. isRemoval[true].SelectMany(action => IndicesOfAction(call, state, action![RemoveIndex]!, aliases: []))
                .Select(index => index.Name).Distinct()];
            var changed = new Dictionary<string, IndexOutline>();
            var missing = isRemoval[false].SelectMany(action => ApplyAliasAction(call, state, action, changed, removed)).ToList();
            missingCount = missing.Count;
            if (changed.Count + removed.Length == 0) throw MissingAliases(missing);

            RequireConsistentAliases(state, changed, removed);
            return model.WithSingleSave(() =>
            {
                var outcome = UpdateEach(removed.Select(name => state.Index(name)!), index => model.DeleteIndex(call.Node, index.Name));
                return outcome == UpdateOutcome.Done ? model.PutOutlines(call.Node, changed) : outcome;
            });
        }
    }

    private static RestError MissingAliases(IEnumerable<string> names) =>
        new(404, "aliases_not_found_exception", $"aliases [{string.Join(", ", names)}] missing");

    /// <returns>The aliases that could not be removed because none of the indices has them.</returns>
    private static List<string> ApplyAliasAction(
        RestCall call, ClusterState state, JsonNode? action, Dictionary<string, IndexOutline> changed, string[] removed)
    {
        var (kind, details) = action is JsonObject { Count: 1 } one ? one.First() : default;
        if (kind is not ("add" or "remove") || details is null) throw RestError.NotModelled(call, $"the action {kind}");

        var aliases = Definitions.AsStrings(details["alias"] ?? details["aliases"]);
        var hasChanges = false;
        foreach (var index in IndicesOfAction(call, state, details, aliases))
        {
            if (removed.Contains(index.Name)) throw RestError.IndexNotFound(index.Name);

            var outline = changed.GetValueOrDefault(index.Name, index.Outline);
            var newAliases = outline.Aliases.Where(alias => !Matches(aliases, alias.Key)).ToDictionary();
            if (kind == "remove" && newAliases.Count == outline.Aliases.Count) continue;

            foreach (var alias in kind == "add" ? aliases : [])
            {
                if (!removed.Contains(alias)) RequireFreeForAlias(state, alias);
                newAliases[alias] = AliasJson(details);
            }
            changed[index.Name] = outline with { Aliases = newAliases };
            hasChanges = true;
        }

        if (!hasChanges && $"{details["must_exist"]}" == "true") throw MissingAliases(aliases);
        return hasChanges ? [] : [.. aliases];
    }

    /// <summary>Authorizes an action on its indices and aliases, and returns the indices.</summary>
    private static List<IndexState> IndicesOfAction(RestCall call, ClusterState state, JsonNode details, string[] aliases)
    {
        var indexNames = Definitions.AsStrings(details["index"] ?? details["indices"]);
        if (indexNames is []) throw RestError.Argument("One of [index] or [indices] is required");

        Authorization.Require(call.Caller, ChangeAliasesAction, [.. indexNames.Concat(aliases).Where(name => !name.Contains('*'))]);
        foreach (var name in indexNames) RequireConcreteIndex(state, name);
        if (aliases is [] && !indexNames.All(IsExplicitName)) throw RestError.NotModelled(call, $"a wildcard in {RemoveIndex}");

        var indices = Find(state, string.Join(',', indexNames)).ToList();
        return indices.Exists(index => StreamOf(index) is not null) ? throw RestError.NotModelled(call, "a data stream") : indices;
    }

    private static void RequireConcreteIndex(ClusterState state, string name)
    {
        if (IndicesWithAlias(state, name) is []) return;

        throw RestError.Argument(
            $"The provided expression [{name}] matches an alias, specify the corresponding concrete indices instead.");
    }

    /// <summary>
    /// Rolls over an alias. If the alias sets <c>is_write_index</c>, it also stays on the old index for reads. Otherwise it moves to the
    /// new index.
    /// </summary>
    private UpdateOutcome RollAliasOver(RestCall call, ClusterState state, string alias)
    {
        var old = WriteIndexOfAlias(state, alias);
        var match = NumberedIndex().Match(old.Name);
        if (!match.Success) throw RestError.Argument($"index name [{old.Name}] does not match pattern '^.*-\\d+$'");

        var number = int.Parse(match.Groups["number"].Value, CultureInfo.InvariantCulture);
        var name = $"{match.Groups["stem"]}-{number + 1:D6}";
        RequireFreeForIndex(state, name);
        var outcome = CreateIndex(call, state, name, []);
        if (outcome != UpdateOutcome.Done) return outcome;

        var oldIndexAliases = old.Outline.Aliases.ToDictionary();
        var readAlias = JsonNode.Parse(oldIndexAliases[alias])!;
        var newOutline = state.Index(name)!.Outline;
        var newIndexAliases = new Dictionary<string, string>(newOutline.Aliases) { [alias] = oldIndexAliases[alias] };
        oldIndexAliases.Remove(alias);
        if (readAlias[WriteIndexField] is not null)
        {
            readAlias[WriteIndexField] = false;
            oldIndexAliases[alias] = readAlias.ToJsonString();
        }

        return model.PutOutlines(call.Node, new Dictionary<string, IndexOutline>
        {
            [old.Name] = old.Outline with { Aliases = oldIndexAliases },
            [name] = newOutline with { Aliases = newIndexAliases },
        });
    }

    [GeneratedRegex(@"\A(?<stem>.*)-(?<number>[0-9]{1,9})\z")]
    private static partial Regex NumberedIndex();
}
