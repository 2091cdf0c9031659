using System.Net.Http.Json;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using Quorum.Foundation;

namespace Quorum.Stories.Logins.Shippers;

/// <summary>
/// Ships lines by the rule of Beats: a failed request is sent again, and so is a line that got 429 or 5xx. Any other
/// refused line is dropped. Logstash drops only some of those.
/// </summary>
internal sealed class BeatsWriter(Lab lab, string target)
{
    private const int LinesInABatch = 10;

    private readonly Channel<bool> _nudges = Channel.CreateBounded<bool>(1);
    private readonly List<string> _unsent = [];
    private HttpClient? _http;
    private int _lines;
    private volatile bool _isOver;
    private Task _writing = Task.CompletedTask;

    public string Target => target;

    public List<(string Index, string Id)> Taken { get; } = [];

    /// <summary>The status of each line that it has given up.</summary>
    public List<int> Dropped { get; } = [];

    public void Start() => _writing = WriteAsync();

    /// <summary>Ends its pause. In virtual time, a command can do many steps between two batches.</summary>
    public void Nudge() => _nudges.Writer.TryWrite(true);

    /// <summary>Returns when every line is taken or dropped.</summary>
    public Task StopAsync()
    {
        _isOver = true;
        return _writing;
    }

    private async Task WriteAsync()
    {
        while (!_isOver || _unsent.Count > 0)
        {
            while (!_isOver && _unsent.Count < LinesInABatch) _unsent.Add($"line-{target}-{_lines++}");
            foreach (var item in await SendAsync()) Note(item!["create"]!);

            var pause = lab.Clock.Delay(TimeSpan.FromSeconds(1), lab.Cancellation);
            await await Task.WhenAny(pause, _nudges.Reader.WaitToReadAsync().AsTask());
            _nudges.Reader.TryRead(out _);
        }

        _http?.Dispose();
    }

    private void Note(JsonNode item)
    {
        var status = (int)item["status"]!;
        if (status is 429 or >= 500) return;

        // A conflict means that the line arrived before, and its answer was lost.
        _unsent.Remove($"{item["_id"]}");
        if (status is 201 or 409) Taken.Add(($"{item["_index"]}", $"{item["_id"]}"));
        else Dropped.Add(status);
    }

    private async Task<JsonArray> SendAsync()
    {
        var lines = _unsent.Select(id => $$$"""
            {"create":{"_id":"{{{id}}}"}}
            {"@timestamp":"2027-01-31"}

            """);
        try
        {
            _http ??= await lab.HttpAsync();
            using var body = new StringContent(string.Concat(lines), null, "application/x-ndjson");
            using var answer = await _http.PostAsync($"/{target}/_bulk", body, lab.Cancellation);
            var result = await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonObject>();
            return result!["items"]!.AsArray();
        }
        catch (Exception failed) when (failed is HttpRequestException or IOException or StageException)
        {
            // The node, the CA or the password may be another one by now.
            _http?.Dispose();
            _http = null;
            return [];
        }
    }
}
