using System.Text.Json.Nodes;

namespace Quorum.Scenarios.EndToEnd.Seeds;

/// <summary>A client that keeps writing during a restore. Writes may be rejected, but no acknowledged write may be lost.</summary>
internal sealed class BusyClient(Lab lab, PlainClient client, IReadOnlyList<string> indices)
{
    private const string Prefix = "busy-";

    /// <summary>Limits the writes, so that a single search per shard can still return every document.</summary>
    private const int MaxWrites = 1500;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private volatile bool _isStopped;
    private Task _writing = Task.CompletedTask;

    public List<(string Index, string Id)> Acknowledged { get; } = [];

    public static bool IsOwnId(string id) => id.StartsWith(Prefix, StringComparison.Ordinal);

    public void Start() => _writing = indices.Count == 0 ? Task.CompletedTask : WriteAsync();

    public Task StopAsync()
    {
        _isStopped = true;
        return _writing;
    }

    private async Task WriteAsync()
    {
        for (var number = 0; number < MaxWrites && !_isStopped; number++)
        {
            var id = $"{Prefix}{number}";
            var path = $"/{indices[number % indices.Count]}/_doc/{id}?routing={id}&timeout=10ms";
            var (isAcknowledged, text) = await client.TrySendAsync("PUT", path, """{"secret":"kept"}""");
            if (isAcknowledged) Acknowledged.Add(($"{JsonNode.Parse(text)!["_index"]}", id));

            await lab.Clock.Delay(Pause, lab.Cancellation);
        }
    }
}
