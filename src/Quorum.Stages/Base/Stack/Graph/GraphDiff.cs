using System.Text.Json;

namespace Quorum.Base.Stack.Graph;

/// <param name="Change"><c>create</c>, <c>update</c>, <c>replace</c>, <c>delete</c>.</param>
/// <param name="Type">E.g. <c>aws:ec2/vpc:Vpc</c>.</param>
/// <param name="Detail">Which inputs change; never a secret value.</param>
internal sealed record InfraChange(string Change, string Type, string Name, string Detail = "");

/// <summary>Differences between two graphs, by URN.</summary>
/// <param name="Changed">URN → wire names of the inputs that differ.</param>
internal sealed record GraphDiff(
    IReadOnlyList<GraphResource> Added,
    IReadOnlyList<GraphResource> Removed,
    IReadOnlyList<KeyValuePair<GraphResource, IReadOnlyList<string>>> Changed)
{
    public bool IsEmpty => Added.Count + Removed.Count + Changed.Count == 0;

    /// <param name="before">Null: nothing was applied before.</param>
    public static GraphDiff Between(ResourceGraph? before, ResourceGraph after)
    {
        var old = (before?.Current ?? []).Where(resource => resource.Custom).ToDictionary(resource => resource.Urn);
        var now = after.Current.Where(resource => resource.Custom).ToDictionary(resource => resource.Urn);
        return new(
            [.. now.Values.Where(resource => !old.ContainsKey(resource.Urn))],
            [.. old.Values.Where(resource => !now.ContainsKey(resource.Urn))],
            [.. now.Values.Where(resource => old.ContainsKey(resource.Urn))
                .Select(resource => KeyValuePair.Create(resource, Differences(old[resource.Urn].Inputs, resource.Inputs)))
                .Where(pair => pair.Value.Count > 0)]);
    }

    /// <summary>For the reports.</summary>
    public IReadOnlyList<InfraChange> Changes =>
    [
        .. Added.Select(resource => new InfraChange("create", resource.Type, resource.Name)),
        .. Changed.Select(pair => new InfraChange("update", pair.Key.Type, pair.Key.Name, string.Join(", ", pair.Value))),
        .. Removed.Select(resource => new InfraChange("delete", resource.Type, resource.Name)),
    ];

    private static IReadOnlyList<string> Differences(JsonElement before, JsonElement after)
    {
        // A kept plan is indented in another way, so the texts may differ where the values do not.
        var old = before.EnumerateObject().ToDictionary(member => member.Name, member => member.Value);
        var now = after.EnumerateObject().ToDictionary(member => member.Name, member => member.Value);
        return
        [
            .. old.Keys.Union(now.Keys).Order(StringComparer.Ordinal).Where(name =>
                !old.TryGetValue(name, out var left) || !now.TryGetValue(name, out var right) || !JsonElement.DeepEquals(left, right)),
        ];
    }
}
