using System.Text.Json.Nodes;

namespace Infra.Tests.Provider;

/// <summary>What the provider would do to one resource.</summary>
/// <param name="Action"><c>create</c>, <c>update</c>, <c>replace</c> or <c>delete</c>.</param>
/// <param name="Changes">The attributes that an update or a replacement changes, with their old and new values.</param>
internal sealed record PlannedStep(string Action, string Name, string Changes)
{
    /// <returns>Null when the resource stays as it is.</returns>
    public static PlannedStep? Of(JsonNode resource)
    {
        var change = resource["change"]!;
        var action = change["actions"]!.AsArray() is [var only] ? $"{only}" : "replace";
        if (action == "no-op") return null;

        var after = change["after"]?.AsObject() ?? [];
        var changes = (change["before"]?.AsObject() ?? [])
            .Where(before => after.ContainsKey(before.Key) && !JsonNode.DeepEquals(before.Value, after[before.Key]))
            .Select(before => $"{before.Key}: {before.Value?.ToJsonString()} to {after[before.Key]?.ToJsonString()}");
        return new(action, $"{resource["name"]}", string.Join("; ", changes));
    }
}
