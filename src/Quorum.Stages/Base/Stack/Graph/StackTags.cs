using System.Text.Json;
using System.Text.Json.Nodes;
using static Quorum.Foundation.JsonPaths;

namespace Quorum.Base.Stack.Graph;

/// <summary>Reads and removes tag keys in a stack's state.</summary>
internal static class StackTags
{
    /// <summary>Returns the tag keys and prefixes that Pulumi was configured to ignore in the last update.</summary>
    /// <remarks>A failed update may not have saved them in the stack's outputs, so the AWS provider's configuration is read too.</remarks>
    public static List<string> IgnoredBy(ResourceGraph stack)
    {
        var provider = stack.OfType("pulumi:providers:aws").FirstOrDefault(each => each.Name.Split('_')[0] == "default");
        var providerIgnoreTags = $"{provider?.Input("ignoreTags")}" is ['{', ..] json ? JsonElement.Parse(json) : default;
        var prefixes = Texts(providerIgnoreTags, "keyPrefixes").Select(prefix => $"{prefix}*");
        return [.. Texts(stack.Outputs, "ignoredTags").Union(Texts(providerIgnoreTags, "keys")).Union(prefixes)];

        static IEnumerable<string> Texts(JsonElement values, string name) =>
            ElementAt(values, name) is { ValueKind: JsonValueKind.Array } items ? items.EnumerateArray().Select(item => $"{item}") : [];
    }

    /// <param name="values">A resource's inputs or outputs. An Auto Scaling group has its tags as a list.</param>
    public static IEnumerable<string> KeysIn(JsonElement values) => ElementAt(values, "tags") switch
    {
        { ValueKind: JsonValueKind.Object } map => map.EnumerateObject().Select(tag => tag.Name),
        { ValueKind: JsonValueKind.Array } list => list.EnumerateArray().Select(tag => $"{ElementAt(tag, "key")}").Where(key => key != ""),
        _ => [],
    };

    public static IEnumerable<string> KeysOf(IEnumerable<GraphResource> resources) =>
        resources.SelectMany(resource => KeysIn(resource.Inputs)).Distinct();

    /// <inheritdoc cref="KeysIn"/>
    /// <returns>True if any tag was removed.</returns>
    public static bool Remove(JsonObject values, IEnumerable<string> keys)
    {
        var removed = RemoveFrom(values["tags"]) + RemoveFrom(values["tagsAll"]);
        return removed > 0;

        int RemoveFrom(JsonNode? tags) => tags switch
        {
            JsonObject map => keys.Count(map.Remove),
            JsonArray list => list.RemoveAll(tag => tag is JsonObject && keys.Contains($"{tag["key"]}")),
            _ => 0,
        };
    }
}
