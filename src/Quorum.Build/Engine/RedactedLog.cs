using Quorum.Foundation;
using Serilog;
using Serilog.Core;
using Serilog.Events;
using Serilog.Parsing;

namespace Quorum.Build;

/// <summary>Hides secrets in everything that the engine and the targets log, before it reaches the engine's console and file.</summary>
internal sealed class RedactedLog(ILogger inner, Redaction redaction) : ILogEventSink
{
    private const string Told = "quorum:told";
    private static readonly MessageTemplateParser Parser = new();

    /// <summary>The summary at the end has this error in full. The engine would say it, too, with its stack trace.</summary>
    public static void LeaveOut(Exception error) => error.Data[Told] = true;

    public static void Install(Redaction redaction) => Log.Logger = new LoggerConfiguration()
        .MinimumLevel.Verbose()
        .WriteTo.Sink(new RedactedLog(Log.Logger, redaction))
        .CreateLogger();

    public void Emit(LogEvent logEvent)
    {
        for (var each = logEvent.Exception; each is not null; each = each.InnerException)
            if (each.Data.Contains(Told)) return;
        var text = logEvent.RenderMessage();
        var error = logEvent.Exception?.ToString();
        var (said, thrown) = (redaction.Apply(text), error is null ? null : redaction.Apply(error));
        if (said == text && thrown == error)
        {
            // Nothing to hide: as it came, its properties keep their colours.
            inner.Write(logEvent);
            return;
        }

        var template = Parser.Parse(said.Replace("{", "{{", StringComparison.Ordinal).Replace("}", "}}", StringComparison.Ordinal));
        var exception = thrown is null ? null : new RedactedException(thrown);
        inner.Write(new LogEvent(logEvent.Timestamp, logEvent.Level, exception, template, []));
    }

    private sealed class RedactedException(string text) : Exception(text)
    {
        public override string ToString() => Message;
    }
}
