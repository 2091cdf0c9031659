using System.Collections.Concurrent;
using System.Diagnostics;

namespace Quorum.Bench;

/// <summary>Records when each HTTP request of this process began, and how long its response took to begin.</summary>
internal sealed class RequestTimeline : IDisposable
{
    private const int MaxPathLength = 70;

    private readonly ConcurrentQueue<Activity> _requests = new();
    private readonly ActivityListener _listener;
    private DateTime _began;

    public RequestTimeline()
    {
        _listener = new()
        {
            ShouldListenTo = source => source.Name == "System.Net.Http",
            Sample = (ref _) => ActivitySamplingResult.AllData,
            ActivityStopped = _requests.Enqueue,
        };
        ActivitySource.AddActivityListener(_listener);
    }

    public void Restart()
    {
        _requests.Clear();
        _began = DateTime.UtcNow;
    }

    /// <summary>Returns a line for each request: its start and its duration in seconds, its port, its method and its path.</summary>
    public string Text() => string.Join('\n', _requests.OrderBy(request => request.StartTimeUtc).Select(LineOf));

    public void Dispose() => _listener.Dispose();

    private string LineOf(Activity request)
    {
        var url = new Uri($"{request.GetTagItem("url.full")}");
        var path = Uri.UnescapeDataString(url.AbsolutePath);
        var times = $"{(request.StartTimeUtc - _began).TotalSeconds,6:0.00} {request.Duration.TotalSeconds,5:0.00}";
        return $"{times} {url.Port,5} {request.GetTagItem("http.request.method")} {path[..Math.Min(path.Length, MaxPathLength)]}";
    }
}
