using System.Globalization;
using System.Text.Json;
using Quorum.LocalCloud.Foundation;

namespace Quorum.LocalCloud.Logs;

internal sealed record LogEvent(long Timestamp, string Message, long IngestedAt);

/// <summary>The last events of a stream. Each has a number, counted from the stream's begin.</summary>
internal sealed class LogStream
{
    /// <summary>Number of the first event that is still kept.</summary>
    public long First { get; set; }

    public List<LogEvent> Events { get; } = [];
}

/// <summary>CloudWatch Logs: groups, streams and the last events of each.</summary>
internal sealed class LogStore(World world) : IEntryPart
{
    private const int MaxEventsPerStream = 2000;
    private const string GroupKind = "group", StreamKind = "stream", EventKind = "event";

    /// <summary>Names may have any character but this.</summary>
    private const char Between = '\n';

    public string Name => "logs";

    /// <summary>Group → stream.</summary>
    public SortedDictionary<string, SortedDictionary<string, LogStream>> Groups { get; } = new(StringComparer.Ordinal);

    public void CreateGroup(string name)
    {
        if (Groups.TryAdd(name, new(StringComparer.Ordinal))) Changed(GroupKind, name);
    }

    /// <returns>False when it was there.</returns>
    public bool CreateStream(string group, string name)
    {
        if (!Groups[group].TryAdd(name, new())) return false;
        Changed(StreamKind, group, name);
        return true;
    }

    /// <summary>What a container wrote, as the awslogs driver delivers it; the group must exist, the stream is made.</summary>
    /// <param name="lines">Time in milliseconds since 1970 and text.</param>
    public void Append(string group, string stream, IEnumerable<(long At, string Text)> lines)
    {
        if (!Groups.TryGetValue(group, out var streams)) return;
        CreateStream(group, stream);
        var (kept, now) = (streams[stream], world.UtcNow.ToUnixTimeMilliseconds());
        foreach (var (at, text) in lines)
        {
            Changed(EventKind, group, stream, $"{kept.First + kept.Events.Count}");
            kept.Events.Add(new(at, text, now));
        }
        for (var over = kept.Events.Count - MaxEventsPerStream; over > 0; over--)
        {
            Changed(EventKind, group, stream, $"{kept.First++}");
            kept.Events.RemoveAt(0);
        }
    }

    /// <summary>Time of the last event that has arrived, in milliseconds since 1970; 0 when there is none.</summary>
    public long LastAt(string group, string stream) =>
        Groups.GetValueOrDefault(group)?.GetValueOrDefault(stream)?.Events.LastOrDefault()?.Timestamp ?? 0;

    public IEnumerable<string> Keys
    {
        get
        {
            foreach (var (group, streams) in Groups)
            {
                yield return Key(GroupKind, group);
                foreach (var (name, stream) in streams)
                {
                    yield return Key(StreamKind, group, name);
                    for (var i = 0; i < stream.Events.Count; i++) yield return Key(EventKind, group, name, $"{stream.First + i}");
                }
            }
        }
    }

    public void Write(string key, Utf8JsonWriter writer)
    {
        var words = key.Split(Between);
        if (words[0] != EventKind)
        {
            writer.WriteStartObject();
            writer.WriteEndObject();
            return;
        }
        var stream = Groups[words[1]][words[2]];
        JsonSerializer.Serialize(writer, stream.Events.ElementAtOrDefault((int)(Number(words) - stream.First)));
    }

    public void Read(IReadOnlyList<KeyValuePair<string, JsonElement>> entries)
    {
        foreach (var (key, value) in entries)
        {
            var words = key.Split(Between);
            if (words[0] == GroupKind) Groups[words[1]] = new(StringComparer.Ordinal);
            else if (words[0] == StreamKind) Groups[words[1]][words[2]] = new();
            else
            {
                var stream = Groups[words[1]][words[2]];
                if (stream.Events.Count == 0) stream.First = Number(words);
                stream.Events.Add(value.Deserialize<LogEvent>()!);
            }
        }
    }

    private static long Number(string[] words) => long.Parse(words[3], CultureInfo.InvariantCulture);

    private static string Key(params ReadOnlySpan<string?> words) => string.Join("\n", words);

    private void Changed(params ReadOnlySpan<string?> words) => world.State.Changed(Name, Key(words));
}
