using System.Text.Json;
using Quorum.LocalCloud.Foundation;

namespace Quorum.LocalCloud.Apply;

/// <summary>Every resource that the account has, whether a stack knows it or not.</summary>
internal sealed class ResourceStore(World world) : IEntryPart
{
    /// <summary>The key is the URN. That of a resource which was made a second time has a number after it.</summary>
    private readonly OrderedDictionary<string, GraphResource> _all = [];

    public string Name => "resources";

    public IEnumerable<string> Keys => _all.Keys;

    public Graph Graph => new(new() { ["region"] = world.Region }, _all.Values);

    public GraphResource? Find(string urn) => _all.GetValueOrDefault(urn);

    public void Put(GraphResource resource) => Put(resource.Urn, resource);

    public void PutAnother(GraphResource resource) =>
        Put($"{resource.Urn} {_all.Count}", resource with { Id = $"{resource.Id}-{_all.Count}" });

    public void Remove(string urn)
    {
        _all.Remove(urn);
        world.State.Changed(Name, urn);
    }

    public void Write(string key, Utf8JsonWriter writer) => JsonSerializer.Serialize(writer, Find(key), Graph.Json);

    public void Read(IReadOnlyList<KeyValuePair<string, JsonElement>> entries)
    {
        foreach (var (key, value) in entries) _all[key] = value.Deserialize<GraphResource>(Graph.Json)!;
    }

    private void Put(string key, GraphResource resource)
    {
        _all[key] = resource;
        world.State.Changed(Name, key);
    }
}
