using Quorum.Build.Engine;
using Quorum.Foundation;
using Serilog;
using Serilog.Core;
using Serilog.Events;

namespace Quorum.Scenarios.Build.Engine;

/// <summary>This test replaces the logger, so it belongs to the project that runs one test at a time.</summary>
public sealed class VerboseLogTests : IDisposable
{
    private readonly ILogger _logger = Log.Logger;

    [Fact]
    public void Log_InVerboseMode_OmitsOnlyTheCallsOfNukesExtensions()
    {
        var sink = new Sink();
        using var logger = new LoggerConfiguration().MinimumLevel.Verbose().WriteTo.Sink(sink).CreateLogger();
        Log.Logger = logger;
        RedactedLog.Install(new Redaction());

        Log.Verbose("{Extension} ({Priority})", "OnBuildCreated", 1);
        Log.Verbose("a detail");

        Assert.Equal("a detail", Assert.Single(sink.Lines));
    }

    public void Dispose() => Log.Logger = _logger;

    private sealed class Sink : ILogEventSink
    {
        public List<string> Lines { get; } = [];

        public void Emit(LogEvent logEvent) => Lines.Add(logEvent.RenderMessage());
    }
}
