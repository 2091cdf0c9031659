using System.Text.Json.Nodes;
using System.Threading.Channels;
using Quorum.Foundation;

namespace Quorum.Scenarios.Features.Logins.Shippers;

/// <summary>
/// Ships log lines with the retry behaviour of Beats. It retries failed requests and lines that got 429 or 5xx, and drops any other
/// rejected line. Logstash drops fewer lines than this.
/// </summary>
internal sealed class BeatsWriter(Lab lab, string target)
{
    private const int LinesInABatch = 10;

    private readonly Channel<bool> _triggers = Channel.CreateBounded<bool>(1);
    private readonly List<string> _pendingIds = [];
    private HttpClient? _http;
    private int _lineCount;
    private volatile bool _isStopped;
    private Task _writeLoop = Task.CompletedTask;

    public string Target => target;

    public List<(string Index, string Id)> Accepted { get; } = [];

    /// <summary>The HTTP status of each dropped line.</summary>
    public List<int> Dropped { get; } = [];

    public void Start() => _writeLoop = WriteAsync();

    /// <summary>Triggers the next batch now. In virtual time, a command could otherwise run many steps between two batches.</summary>
    public void TriggerBatch() => _triggers.Writer.TryWrite(true);

    /// <summary>Stops the writer, and waits until every line is accepted or dropped.</summary>
    public Task StopAsync()
    {
        _isStopped = true;
        return _writeLoop;
    }

    private async Task WriteAsync()
    {
        while (!_isStopped || _pendingIds.Count > 0)
        {
            while (!_isStopped && _pendingIds.Count < LinesInABatch) _pendingIds.Add($"line-{target}-{_lineCount++}");
            foreach (var item in await SendAsync()) Record(item!["create"]!);

            var pause = lab.Clock.Delay(TimeSpan.FromSeconds(1), lab.Cancellation);
            await await Task.WhenAny(pause, _triggers.Reader.WaitToReadAsync().AsTask());
            _triggers.Reader.TryRead(out _);
        }

        _http?.Dispose();
    }

    private void Record(JsonNode item)
    {
        var status = (int)item["status"]!;
        if (status is 429 or >= 500) return;

        // A 409 means that an earlier attempt stored the line, but its response was lost.
        _pendingIds.Remove($"{item["_id"]}");
        if (status is 201 or 409) Accepted.Add(($"{item["_index"]}", $"{item["_id"]}"));
        else Dropped.Add(status);
    }

    private async Task<JsonArray> SendAsync()
    {
        var lines = _pendingIds.Select(id => $$$"""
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
        catch (Exception error) when (error is HttpRequestException or IOException or StageException)
        {
            // Reconnect, because the node, the CA or the password may have changed.
            _http?.Dispose();
            _http = null;
            return [];
        }
    }
}
