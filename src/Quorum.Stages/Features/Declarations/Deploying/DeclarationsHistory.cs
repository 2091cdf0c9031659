using System.Text.Json.Nodes;
using Quorum.Features.Declarations.Governing;
using Quorum.Features.Retentions;
using Quorum.Foundation;

namespace Quorum.Features.Declarations.Deploying;

/// <summary>Finds what has changed in <c>cluster/</c> since an earlier plan, using the hashes and values saved with that plan.</summary>
internal static class DeclarationsHistory
{
    public static Dictionary<string, string> HashesOf(IReadOnlyList<Definition> declared) =>
        declared.ToDictionary(definition => $"{definition.Id}", definition => definition.Hash);

    public static Dictionary<string, string> ValuesOf(IReadOnlyList<Definition> declared)
    {
        var values =
            from definition in declared
            let flat = FlatDefinition.Of(definition)
            from path in flat.Values.Keys
            select ($"{definition.Id}: {path}", flat.DisplayValue(path)!);
        return values.ToDictionary();
    }

    /// <summary>Returns plan lines that describe how the declared definitions differ from those recorded by an earlier plan.</summary>
    public static IEnumerable<string> Changes(
        IReadOnlyList<Definition> declared,
        Dictionary<string, string> earlierHashes,
        Dictionary<string, string>? earlierValues)
    {
        var hashes = HashesOf(declared);
        foreach (var (id, _) in hashes.Except(earlierHashes))
        {
            var existed = earlierHashes.ContainsKey(id);
            yield return existed ? $"update {id}" : $"create {id}";
            var wanted = declared.First(definition => $"{definition.Id}" == id);
            foreach (var line in SnapshotFrequency.LinesFor(wanted)) yield return line;
            if (existed && wanted.Id.Kind == Kind.Index)
                yield return "    if that needs a rebuild, Deploy asks first, because writes are rejected during the copy";
            if (!existed || earlierValues is null) continue;

            var after = FlatDefinition.Of(wanted);
            var before = after with { Values = FillMaskedValues(ValuesByPath(id, earlierValues), after) };
            foreach (var difference in JsonTree.Differences(before, after)) yield return $"    {difference}";
        }

        foreach (var id in earlierHashes.Keys.Except(hashes.Keys))
        {
            var isUser = id.StartsWith($"{Kind.User.Noun} ", StringComparison.Ordinal);
            if (id.Split(' ') is ["index", _]) yield return $"release {id}, which stays in the cluster";
            else yield return isUser ? $"disable {id}" : $"remove {id}, unless it is in use";
        }
    }

    /// <summary>Returns the changes since the earlier plan that may need a consent. Only the cluster shows whether they do.</summary>
    public static IEnumerable<GoverningChange> Governing(IReadOnlyList<Definition> declared, Dictionary<string, string> earlierValues)
    {
        var changes =
            from definition in declared
            let after = FlatDefinition.Of(definition)
            let before = FillMaskedValues(ValuesByPath($"{definition.Id}", earlierValues), after)

            // Data seldom names a policy before the policy exists.
            where before.Count > 0 || definition.Id.Kind != Kind.Ilm
            select GoverningChanges.Of(definition.Id, before, after.Values);
        return changes.OfType<GoverningChange>();
    }

    /// <summary>Rebuilds the declared definitions as an earlier plan had them, well enough to compare their retentions.</summary>
    public static List<Definition> EarlierVersions(
        IReadOnlyList<Definition> declared, Dictionary<string, string> earlierHashes, Dictionary<string, string>? earlierValues) =>
    [
        .. from wanted in declared
           let hash = earlierHashes.GetValueOrDefault($"{wanted.Id}")
           where hash is not null
           let values = ValuesByPath($"{wanted.Id}", earlierValues ?? [])
           select hash == wanted.Hash || values.Count == 0 ? wanted : wanted with { Body = TreeOf(values) },
    ];

    /// <summary>Reverses <see cref="JsonTree.Flatten"/>. Numbers come back as strings, and a name with dots as nested objects.</summary>
    private static JsonNode TreeOf(Dictionary<string, string> values)
    {
        if (values.TryGetValue("", out var text))
            return text == "{}" ? new JsonObject()
                : text.Contains(", ", StringComparison.Ordinal) ? new JsonArray([.. text.Split(", ").Select(item => (JsonNode)item)])
                : JsonValue.Create(text);

        return new JsonObject(
            from value in values
            let names = value.Key.Split('.', 2)
            group (names.ElementAtOrDefault(1) ?? "", value.Value) by names[0] into child
            select KeyValuePair.Create(child.Key, (JsonNode?)TreeOf(child.ToDictionary())));
    }

    /// <summary>
    /// Gives each masked value its present content, because nothing shows that it differs. A changed secret still changes the hash of its
    /// definition.
    /// </summary>
    private static Dictionary<string, string> FillMaskedValues(Dictionary<string, string> earlier, FlatDefinition current)
    {
        return earlier.ToDictionary(pair => pair.Key, pair => MayBeTheSame(pair.Key, pair.Value) ? current.Values[pair.Key] : pair.Value);

        bool MayBeTheSame(string path, string value)
        {
            var wasMasked = value == InputProblem.Secret || value.Contains(Redaction.Mark, StringComparison.Ordinal);

            // Earlier releases also masked the placeholders and switches under a secret's name.
            return wasMasked
                && current.DisplayValue(path) is { } displayValue
                && (displayValue == InputProblem.Secret || SecretPatterns.IsHarmless(displayValue));
        }
    }

    /// <summary>Returns the values of one definition, keyed by JSON path.</summary>
    private static Dictionary<string, string> ValuesByPath(string id, Dictionary<string, string> values)
    {
        var prefix = $"{id}: ";
        return values
            .Where(value => value.Key.StartsWith(prefix, StringComparison.Ordinal))
            .ToDictionary(value => value.Key[prefix.Length..], value => value.Value);
    }
}
