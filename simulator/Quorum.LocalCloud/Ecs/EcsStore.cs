using System.Text.Json;
using Quorum.LocalCloud.Foundation;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Ecs;

/// <summary>Keeps the ECS model, one entry for each thing with an ARN.</summary>
internal sealed class EcsStore(World world, EcsModel model) : IEntryPart
{
    public EcsModel Model => model;

    public string Name => "ecs";

    public IEnumerable<string> Keys => model.Parts().Select(part => KeyOf(part.Kind, part.Arn));

    public void Write(string key, Utf8JsonWriter writer)
    {
        var slash = key.IndexOf('/', StringComparison.Ordinal);
        JsonSerializer.Serialize(writer, model.Part(Enum.Parse<EcsKind>(key[..slash]), key[(slash + 1)..]), EcsModel.Json);
    }

    public void Read(IReadOnlyList<KeyValuePair<string, JsonElement>> entries) => model.Import(
        from entry in entries
        let kind = Enum.TryParse<EcsKind>(entry.Key.Split('/')[0], out var known) ? known : (EcsKind?)null
        where kind is not null
        select (kind.Value, entry.Value));

    internal void Changed(EcsKind kind, string arn) => world.State.Changed(Name, KeyOf(kind, arn));

    private static string KeyOf(EcsKind kind, string arn) => $"{kind}/{arn}";
}
