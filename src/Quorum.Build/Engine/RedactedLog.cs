using System.Collections.Concurrent;
using Quorum.Foundation;
using Serilog;
using Serilog.Core;
using Serilog.Events;
using Serilog.Parsing;

namespace Quorum.Build.Engine;

/// <summary>
/// Redacts secrets from everything that Nuke and the targets log, before the text reaches the console or the log file.
/// </summary>
internal sealed class RedactedLog(ILogger inner, Redaction redaction) : ILogEventSink
{
    private const string AlreadyReportedKey = "quorum:told";
    private static readonly MessageTemplateParser Parser = new();
    private static ILogger? _installed;

    /// <summary>
    /// Each target's error that Nuke has logged and no command has reported. Nuke's extensions get no other access to a target's error.
    /// An error outside the targets has an empty name.
    /// </summary>
    public static ConcurrentDictionary<string, Exception> Failures { get; } = [];

    /// <summary>
    /// Keeps an error out of the log, because the final summary shows it in full. Nuke would otherwise repeat it with a stack trace.
    /// </summary>
    public static void MarkAsReported(Exception error) => error.Data[AlreadyReportedKey] = true;

    public static void Install(Redaction redaction)
    {
        if (Log.Logger == _installed) return;

        Log.Logger = _installed = new LoggerConfiguration()
            .MinimumLevel.Verbose()
            .Filter.ByExcluding(IsExtensionTrace)
            .WriteTo.Sink(new RedactedLog(Log.Logger, redaction))
            .CreateLogger();
    }

    public void Emit(LogEvent logEvent)
    {
        if (IsAlreadyReported(logEvent.Exception)) return;

        // Nuke logs an error outside the targets only as a verbose detail.
        var target = TargetOf(logEvent);
        var level = target is null ? LogEventLevel.Verbose : LogEventLevel.Error;
        if (logEvent.Level == level && logEvent.Exception is { } failure) Failures[target ?? ""] = failure;

        var text = logEvent.RenderMessage();
        var error = logEvent.Exception?.ToString();
        var redactedText = redaction.Apply(text);
        var redactedError = error is null ? null : redaction.Apply(error);
        if (redactedText == text && redactedError == error)
        {
            // An event without secrets is passed on unchanged, so that its properties keep their colours.
            inner.Write(logEvent);
            return;
        }

        var template = Parser.Parse(EscapeBraces(redactedText));
        var exception = redactedError is null ? null : new RedactedException(redactedError);
        inner.Write(new LogEvent(logEvent.Timestamp, logEvent.Level, exception, template, []));
    }

    private static string? TargetOf(LogEvent logEvent) =>
        (logEvent.Properties.GetValueOrDefault("TargetName") as ScalarValue)?.Value as string;

    // In verbose mode, Nuke logs each call of its own extensions. Dozens of these lines would bury the details that the user asked for.
    private static bool IsExtensionTrace(LogEvent logEvent) =>
        logEvent.Level == LogEventLevel.Verbose && logEvent.MessageTemplate.Text.EndsWith("} ({Priority})", StringComparison.Ordinal);

    private static bool IsAlreadyReported(Exception? error)
    {
        for (var each = error; each is not null; each = each.InnerException)
        {
            if (each.Data.Contains(AlreadyReportedKey)) return true;
        }

        return false;
    }

    private static string EscapeBraces(string text) =>
        text.Replace("{", "{{", StringComparison.Ordinal).Replace("}", "}}", StringComparison.Ordinal);

    private sealed class RedactedException(string text) : Exception(text)
    {
        public override string ToString() => Message;
    }
}
