using System.Text.Json;
using Quorum.LocalCloud.Foundation;

namespace Quorum.LocalCloud.Apply;

/// <summary>Stores every resource in the account, including resources that no stack tracks.</summary>
internal sealed class ResourceStore(World world) : IEntryPart, IAppliedTags
{
    /// <summary>The resources by URN. If a resource is created twice, the duplicate's key is the URN followed by a number.</summary>
    private readonly OrderedDictionary<string, GraphResource> _all = [];

    public string Name => "resources";

    public IEnumerable<string> Keys => _all.Keys;

    public Graph Graph => new(new() { ["region"] = world.Region }, _all.Values);

    public GraphResource? Find(string urn) => _all.GetValueOrDefault(urn);

    public IReadOnlyDictionary<string, string> OfEcsCluster(string name) => TagsOf(ResourceTypes.Cluster, name);

    public IReadOnlyDictionary<string, string> OfAlarm(string name) => TagsOf(CloudWatch.AlarmStore.Type, name);

    public IReadOnlyDictionary<string, string> OfTopic(string name) => TagsOf(GraphTopics.TopicType, name);

    public void Put(GraphResource resource) => Put(resource.Urn, resource);

    public void PutDuplicate(GraphResource resource) =>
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

    public void Put(string key, GraphResource resource)
    {
        _all[key] = resource;
        world.State.Changed(Name, key);
    }

    // If several stacks have created a resource, the last one has overwritten it.
    private SortedDictionary<string, string> TagsOf(string type, string awsName) =>
        _all.Values.LastOrDefault(resource => resource.Type == type && resource.AwsName == awsName)?.Tags() ?? [];
}
