using System.Globalization;
using System.Text.RegularExpressions;
using Quorum.Base.Cluster;
using Quorum.Base.Input.Values;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Features.Inspection;

/// <summary>Prints the newest lines that the containers wrote.</summary>
/// <param name="LogsOf">A slot's name, or null for all slots.</param>
/// <param name="Since">How far to look back, such as <c>6h</c>. Null for a few screens of the last hour.</param>
internal sealed partial record LogsCommand(string? LogsOf, string? Since = null) : View
{
    private const int MaxLinesOfAPeriod = 10_000;

    public override string Example => "--logs-of es-a1 --since 6h";

    public override bool PrintsData => true;

    /// <summary>The durations that the AWS CLI accepts too, because the advice passes the value on.</summary>
    [GeneratedRegex(@"\A[1-9][0-9]{0,3}[smhd]\z")]
    private static partial Regex Duration { get; }

    public override void Check()
    {
        if (Since is not null && !Duration.IsMatch(Since))
            throw new InputException([new(nameof(Since), Since, "Logs expects a duration of up to four digits, such as 30m, 6h or 2d")]);
    }

    protected override async Task ShowAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        var (since, limit) = Since is null ? ("1h", ClusterLogs.DefaultLineCount) : (Since, MaxLinesOfAPeriod);
        var period = TimeSpan.FromMilliseconds(EsValue.Milliseconds(since)!.Value);
        var (lines, areAll) = await new ClusterLogs(run.Context, cluster.Infra).ReadLastLinesAsync(LogsOf, limit, period, run.Cancellation);

        var format = period.Days > 0 ? "yyyy-MM-dd HH:mm:ss.fff" : "HH:mm:ss.fff";
        foreach (var line in lines)
            run.Output.Print(Redaction.Shared.Apply($"{line.At.ToString(format, CultureInfo.InvariantCulture)} {line.Slot} {line.Text}"));
        if (lines is [] && areAll) run.Output.Say($"no log lines were written within the last {Since ?? "hour"}");
        if (areAll) return;

        var logs = run.Settings.AwsCli.With("--region", cluster.Infra.Region, "logs");
        string[] ofSlot = LogsOf is null ? [] : ["--log-stream-name-prefix", $"{LogsOf}/"];
        var tail = logs.With("tail", cluster.Infra.LogGroup, "--since", since).With(ofSlot);
        var now = run.Context.Clock.Now;
        var search = logs.With("filter-log-events", "--log-group-name", cluster.Infra.LogGroup).With(ofSlot)
            .With("--start-time", $"{(now - period).ToUnixTimeMilliseconds()}", "--end-time", $"{now.ToUnixTimeMilliseconds()}")
            .With("--filter-pattern", "ERROR");
        run.Output.Say($"These are only the newest {lines.Count} lines. To read the whole last {Since ?? "hour"}: {tail}");
        run.Output.Say($"To search a period, given in milliseconds since 1970, for a word: {search}");
    }
}
