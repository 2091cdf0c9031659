using System.Text.Json;

namespace Quorum.LocalCloud.Foundation;

/// <summary>A small part of the state, kept whole: each change writes all of it.</summary>
internal interface IStatePart
{
    /// <summary>Name in the journal, e.g. <c>iam</c>.</summary>
    string Name { get; }

    /// <summary>Called under the world's lock.</summary>
    void Write(Utf8JsonWriter writer);

    /// <summary>Called once, under the world's lock, before the first request; not called when nothing is kept.</summary>
    void Read(JsonElement json);
}

/// <summary>A part that grows. It is kept entry by entry, so a change costs only what changed.</summary>
internal interface IEntryPart
{
    /// <summary>Name in the journal, e.g. <c>ecs</c>.</summary>
    string Name { get; }

    /// <summary>Keys of all entries, in the order in which they are read again. Called under the world's lock.</summary>
    IEnumerable<string> Keys { get; }

    /// <summary>Writes the entry's value, or null when it is gone. Called under the world's lock.</summary>
    void Write(string key, Utf8JsonWriter writer);

    /// <summary>Called once, under the world's lock, before the first request; not called when nothing is kept.</summary>
    void Read(IReadOnlyList<KeyValuePair<string, JsonElement>> entries);
}

/// <summary>Keeps a whole part as one entry.</summary>
internal sealed class WholePart(IStatePart part) : IEntryPart
{
    public const string Key = "";

    public string Name => part.Name;

    public IEnumerable<string> Keys => [Key];

    public void Write(string key, Utf8JsonWriter writer) => part.Write(writer);

    public void Read(IReadOnlyList<KeyValuePair<string, JsonElement>> entries) => part.Read(entries[0].Value);
}
