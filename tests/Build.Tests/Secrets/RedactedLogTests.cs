using Quorum.Build.Engine;
using Quorum.Foundation;
using Serilog;
using Serilog.Core;
using Serilog.Events;

namespace Build.Tests.Secrets;

public sealed class RedactedLogTests
{
    private const string Password = "correct-horse";

    [Theory]
    [InlineData(Password, "refused", "as [redacted]", "refused")]
    [InlineData("elastic", $"wrong {Password}", "as elastic", "wrong [redacted]")]
    public void Event_WithASecretInItsTextOrItsError_KeepsAllButTheSecret(string user, string error, string text, string errorText)
    {
        var logged = Assert.Single(CaptureEvents(log => log.Error(new IOException(error), "as {User:l}", user)));

        Assert.Equal(text, logged.RenderMessage());
        Assert.Equal($"System.IO.IOException: {errorText}", logged.Exception?.ToString());
        Assert.Empty(logged.Properties);
    }

    [Fact]
    public void Event_WithoutASecret_KeepsItsProperties()
    {
        var logged = Assert.Single(CaptureEvents(log => log.Information("as {User}", "elastic")));

        Assert.Equal(["User"], logged.Properties.Keys);
    }

    [Fact]
    public void Error_ThatTheSummaryReports_IsNotLoggedEvenWhenWrapped()
    {
        var alreadyReported = new IOException("told");
        RedactedLog.MarkAsReported(alreadyReported);

        Assert.Empty(CaptureEvents(log => log.Error(new InvalidOperationException("around it", alreadyReported), "failed")));
    }

    private static List<LogEvent> CaptureEvents(Action<ILogger> write)
    {
        var redaction = new Redaction();
        redaction.Add(Password);
        var sink = new Sink();
        using var inner = new LoggerConfiguration().WriteTo.Sink(sink).CreateLogger();
        using var log = new LoggerConfiguration().WriteTo.Sink(new RedactedLog(inner, redaction)).CreateLogger();
        write(log);
        return sink.Events;
    }

    private sealed class Sink : ILogEventSink
    {
        public List<LogEvent> Events { get; } = [];

        public void Emit(LogEvent logEvent) => Events.Add(logEvent);
    }
}
