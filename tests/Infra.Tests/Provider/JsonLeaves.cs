using System.Text.Json.Nodes;

namespace Infra.Tests.Provider;

internal static class JsonLeaves
{
    /// <summary>Returns each plain value with its path. The items of a list share a path, because most of AWS's lists are sets.</summary>
    public static IEnumerable<(string Path, string Value)> Of(JsonNode? node, string path) => node switch
    {
        null => [],
        JsonObject members => members.SelectMany(member => Of(member.Value, $"{path}/{member.Key}")),
        JsonArray items => items.SelectMany(item => Of(item, path)),
        _ => [(path, $"{node}")],
    };
}
