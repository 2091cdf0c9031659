using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Base.Running.Display;
using Quorum.Features.Smoke;
using Quorum.Features.Status;
using Quorum.Foundation;
using Quorum.Hosting.Reports;
using Spectre.Console;

namespace Quorum.Tests.Hosting.Reports;

public sealed class TerminalTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("quorum-artifacts-").FullName;
    private readonly StringWriter _output = new();

    [Theory]
    [InlineData(true, null)]
    [InlineData(false, "1")]
    public void Summary_RedirectedOrWithoutColours_HasNoEscapeCodes(bool redirected, string? noColor)
    {
        var terminal = Terminal.Create(_output, redirected, name => name == "NO_COLOR" ? noColor : null);
        foreach (var stage in SampleReport.Of(failed: true).Stages) RunSummary.WriteStage(terminal, stage);
        RunSummary.WriteEnd(terminal, new RunSubject(), SampleReport.Of(failed: true).Stages, hasReport: true);
        Assert.DoesNotContain('\e', _output.ToString());
    }

    /// <summary>People read the last lines: what failed, in full and once, and the next command.</summary>
    [Fact]
    public void Summary_OfAFailedRun_IsALineForEachStageThenTheWholeReasonOnce()
    {
        var reason = $"es-a1 does not join [red]: {new string('x', 300)} the end";
        StageOutcome[] stages =
        [
            StageOutcome.Changed("BuildImage", "built\n  [1] layer"),
            new("RollService", StageResult.Failed, reason, [], default, TimeSpan.FromSeconds(72), "./build.sh Status"),
        ];
        var terminal = Terminal.Create(_output, redirected: true, _ => null);
        foreach (var stage in stages) RunSummary.WriteStage(terminal, stage);
        RunSummary.WriteEnd(terminal, new RunSubject(), stages, hasReport: true);
        Assert.Equal(
            [
                "BuildImage       Changed        0.0 s  built [1] layer",
                "RollService      Failed      1 m 12 s",
                $"RollService failed: {reason}",
                "  → ./build.sh Status",
                "Details: artifacts/report.html",
            ],
            _output.ToString().TrimEnd().ReplaceLineEndings("\n").Split('\n'));
    }

    [Theory]
    [InlineData("auto", true, false, true)]
    [InlineData("auto", false, true, true)]
    [InlineData("auto", false, false, false)]
    [InlineData("simulated", true, false, false)]
    public void Summary_OnSimulatedNodes_SaysSoOnlyWhenThatIsNews(string requested, bool hasStarted, bool hasAdvice, bool isNews)
    {
        (string, string)[] facts = [("LocalRuntime", requested), ("Runtime", "simulated"), ("Why", "simulated nodes: no engine")];
        var localUp = hasStarted ? StageOutcome.Changed("LocalUp", "started", facts) : StageOutcome.Unchanged("LocalUp", "running", facts);
        if (hasAdvice) localUp = localUp with { Next = "start Docker" };

        RunSummary.WriteEnd(Terminal.Create(_output, redirected: true, _ => null), new RunSubject(), [localUp], hasReport: false);

        Assert.Equal(isNews, _output.ToString().Contains("This cluster has simulated nodes: no engine.", StringComparison.Ordinal));
        Assert.Equal(isNews && !hasAdvice, _output.ToString().Contains("With a Docker engine", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(true, " old")]
    [InlineData(false, " old, which is older than the schedule allows; a restore would lose later writes")]
    public void SnapshotAge_OnlyWhenLate_WarnsOfLostWrites(bool isInTime, string ending)
    {
        var age = new SnapshotAge("quorum", isInTime, "") { SavedUntil = DateTimeOffset.UnixEpoch };

        Assert.EndsWith(ending, age.Describe(DateTimeOffset.UnixEpoch.AddHours(3)), StringComparison.Ordinal);
    }

    [Fact]
    public void Status_OnAScreen_HasEverySlotAndWhatIsWrong()
    {
        StatusView.Write(Terminal.Create(_output, redirected: true, name => name == "COLUMNS" ? "160" : null), SampleReport.Of().After!);
        var text = _output.ToString();
        string[] parts =
        [
            "quorum-local  green  master es-b1", "us-east-1a", "es-c2", "master+data*", " 0123456789ab ", "41 %",
            "deployment under way: es-c2 → quorum-local-es-c2:5",
            "left over: persistent cluster.routing.allocation.enable = primaries",
            "last roll: completed 2026-11-23",
        ];
        Assert.All(parts, part => Assert.Contains(part, text));
    }

    [Fact]
    public void Status_AlarmsFire_EachIsALineUntilThereAreTooMany()
    {
        string[] alarms = [.. Enumerable.Range(1, 10).Select(slot => $"es-a{slot} is over 80 % full: ./build.sh Docs disk-full")];
        StatusView.Write(Terminal.Create(_output, redirected: true, _ => null), SampleReport.Of().After! with { Alarms = alarms });
        Assert.Equal(
            [.. alarms[..8].Select(alarm => $"alarm: {alarm}"), "alarm: 2 more: ./build.sh Docs alarms"],
            _output.ToString().ReplaceLineEndings("\n").Split('\n').Where(line => line.StartsWith("alarm", StringComparison.Ordinal)));
    }

    [Fact]
    public void Status_OnAnOldTerminal_FitsInto80ColumnsWithEverySlotsValues()
    {
        StatusView.Write(Terminal.Create(_output, redirected: true, name => name == "COLUMNS" ? "80" : null), SampleReport.Of().After!);
        var lines = _output.ToString().Split('\n');
        var rows = lines.Where(line => line.Contains(" es-", StringComparison.Ordinal) && line.Contains('%', StringComparison.Ordinal))
            .ToArray();
        Assert.All(rows, row => Assert.InRange(row.TrimEnd().Length, 1, 80));
        Assert.Equal(SampleReport.Of().After!.Zones.Sum(zone => zone.Slots.Count), rows.Length);
        Assert.Contains("01234567", rows[0], StringComparison.Ordinal);
        Assert.Contains(lines, line => line.Trim() == "* this node votes in master elections");
    }

    [Theory]
    [InlineData(60)]
    [InlineData(80)]
    [InlineData(110)]
    [InlineData(120)]
    [InlineData(140)]
    public void Status_WithLongValues_BreaksNoCell(int width)
    {
        var sample = SampleReport.Of().After!;
        var up = sample.Zones[0].Slots[0] with { Uptime = TimeSpan.FromSeconds(619), DiskUsedPercent = 100, Version = "8.19.26" };
        var down = up with { Name = "es-a10", InCluster = false, TaskStatus = "DEACTIVATING" };
        StatusView.Write(
            Terminal.Create(_output, redirected: true, name => name == "COLUMNS" ? $"{width}" : null),
            sample with { Zones = [new("ap-southeast-1a", [up, down])] });
        Assert.Contains("ap-southeast-1a", _output.ToString());
        Assert.Matches(@"es-a10 .*deactivating .*8\.19\.26 .*100 % .*10 ?m ?19 ?s", _output.ToString());
    }

    [Fact]
    public void Status_AsJson_HasTheValuesUnderTheirNames()
    {
        var json = System.Text.Json.Nodes.JsonNode.Parse(StatusView.Json(SampleReport.Of().After!))!;
        Assert.Equal("green", json["health"]!.ToString());
        Assert.Equal("es-a1", json["zones"]![0]!["slots"]![0]!["name"]!.ToString());
        Assert.NotNull(json["zones"]![0]!["slots"]![0]!["heapUsedPercent"]);
    }

    [Fact]
    public async Task Status_WatchedInASmallTerminal_BeginsWithTheProblem()
    {
        var terminal = AnsiConsole.Create(new() { Out = new AnsiConsoleOutput(_output), Enrichment = { UseDefaultEnrichers = false } });
        (terminal.Profile.Width, terminal.Profile.Height) = (80, 24);
        (terminal.Profile.Capabilities.Interactive, terminal.Profile.Capabilities.Ansi) = (true, true);
        const string command = "./build.sh Deploy --volume-size 200 --profile production --cluster-name search-production";
        var status = SampleReport.Of().After! with
        {
            Remarks = [.. Enumerable.Repeat("a remark", 20)],
            Problem = new("disk", "the indices are read-only", "a disk is full", $"raise VolumeSize: {command}", "disk-full"),
        };

        await StatusView.WatchAsync(terminal, () => Task.FromResult(status), TimeSpan.Zero, new ManualClock(), new(canceled: true));

        Assert.Matches(@"\A[^\n]*problem: the indices are read-only(?s).*raise VolumeSize.*es-a1", _output.ToString());
        Assert.Contains(command, _output.ToString());

        // The command takes two of the 24 rows, and the cursor takes one.
        Assert.Equal(22, _output.ToString().Count(character => character == '\n'));
    }

    [Fact]
    public async Task Status_WatchedWithoutATerminal_IsWrittenOnce()
    {
        var reads = 0;
        await StatusView.WatchAsync(
            Terminal.Create(_output, redirected: true, _ => null), Read, TimeSpan.FromSeconds(2), new ManualClock(), default);
        Assert.Equal(1, reads);

        Task<ClusterStatus> Read()
        {
            reads++;
            return Task.FromResult(SampleReport.Of().After!);
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Progress_Redirected_PrintsALinePerChangeAndSparselyInBetween()
    {
        var clock = new ManualClock();
        await ShowAsync(Terminal.Create(_output, redirected: true, _ => null), clock, async progress =>
        {
            for (var i = 0; i <= 100; i++)
            {
                progress.Report(new("layer 1", "pushing", i / 100.0));
                await clock.Delay(TimeSpan.FromSeconds(0.5), default);
            }
            progress.Report(new("layer 1", "pushed", null, "[12 MB]"));
            return 0;
        });
        // A push of 50 s: a line after 0, 15, 30 and 45 s, and one for the change.
        Assert.Equal(
            [
                "12:00:00 layer 1: pushing 0 %",
                "12:00:15 layer 1: pushing 30 %",
                "12:00:30 layer 1: pushing 60 %",
                "12:00:45 layer 1: pushing 90 %",
                "12:00:50 layer 1: pushed ([12 MB])",
            ],
            _output.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.TrimEnd()));
    }

    [Fact]
    public async Task Progress_NotEverythingAskedFor_IsALineNowAndThen()
    {
        var clock = new ManualClock();
        await ShowAsync(Terminal.Create(_output, redirected: true, _ => null), clock, async progress =>
        {
            for (var i = 0; i < 70; i++)
            {
                progress.Report(new($"layer {i}", "pushed"));
                await clock.Delay(TimeSpan.FromSeconds(1), default);
            }
            return 0;
        }, everything: false);
        Assert.Equal(
            ["12:00:30 layer 30: pushed", "12:01:00 layer 60: pushed"],
            _output.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.TrimEnd()));
    }

    /// <summary>Destroy asks its question after the account was checked. The line would be drawn over it every second.</summary>
    [Fact]
    public async Task Progress_ClearedForAQuestion_IsNotDrawnUntilTheNextReport()
    {
        var display = new LiveProgress(Screen(height: 24), new ManualClock(), everything: false);
        await display.ShowAsync("Destroy", progress =>
        {
            progress.Report(new("account", "pass"));
            progress.Clear();
            var cleared = _output.ToString();
            progress.Tick("Destroy");
            Assert.Contains("account", cleared);
            Assert.EndsWith("\r\e[2K", cleared);
            Assert.Equal(cleared, _output.ToString());
            return Task.FromResult(0);
        });
    }

    // A line that wraps could not be replaced by the next.
    [Theory]
    [InlineData(40)]
    [InlineData(80)]
    [InlineData(120)]
    public void Row_OfALongText_IsOneLineOfTheScreen(int width)
    {
        var long_ = new StageProgress(
            "es-a2, es-b2, es-c2", "waiting for es-a2 to be STOPPED (SIGTERM, then 4 min)", 0.17,
            "taken on as\n  arn:aws:sts::000000000000:role/x");
        foreach (var unicode in (bool[])[true, false])
        {
            var line = LiveProgress.Row(long_, TimeSpan.FromSeconds(75), width, unicode);
            Assert.Equal(width - 1, line.Length);
            Assert.StartsWith("es-a2, es-b2, es-c2  waiting", line);
            Assert.EndsWith("  1 m 15 s", line);
            Assert.DoesNotContain('\n', line);
        }
    }

    [Fact]
    public async Task Progress_OnATerminal_IsOneLineThatIsGoneWithTheStage()
    {
        var result = await ShowAsync(Screen(height: 24), new ManualClock(), progress =>
        {
            progress.Report(new("es-a1", "waiting for es-a1 to join", 0.17) { Left = "about 40 s left" });
            Assert.Contains("es-a1  waiting for es-a1 to join 17 %  about 40 s left", _output.ToString());
            progress.Report(new("es-b1", "joining"));
            return Task.FromResult(7);
        }, everything: false);
        Assert.Equal(7, result);
        Assert.Equal("", Regex.Split(_output.ToString(), @"\x1b\[[0-9;?]*[A-Za-z]")[^1].Trim());
    }

    [Fact]
    public async Task Progress_TextOfSeveralLines_IsOneLineOfALog()
    {
        var step =
            "LABEL org.opencontainers.image.title=\"Quorum Elasticsearch\"       \n   "
                + $"org.opencontainers.image.description=\"{new string('x', 200)}\"";
        await ShowAsync(Terminal.Create(_output, redirected: true, _ => null), new ManualClock(), progress =>
        {
            progress.Report(new("step 4/16", step, 0.19));
            progress.Report(new("step 4/16", "done", 0.25, step));
            return Task.FromResult(0);
        });
        var lines = _output.ToString().Split(Environment.NewLine, StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(2, lines.Length);
        Assert.All(lines, line => Assert.Contains("title=\"Quorum Elasticsearch\" org.opencontainers", line));
    }

    // With TERM=dumb the height is -1, and a window may be one line high. Either once crashed the whole run.
    [Theory]
    [InlineData(-1)]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Progress_OnATerminalWithoutRoom_PrintsLines(int height)
    {
        await ShowAsync(Screen(height), new ManualClock(), progress =>
        {
            foreach (var slot in (string[])["es-a1", "es-a2", "es-b1", "es-b2"]) progress.Report(new(slot, "stopping"));
            return Task.FromResult(0);
        });
        Assert.Equal(4, _output.ToString().Split('\r', '\n').Count(line => line.EndsWith(": stopping", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Progress_WindowMadeSmallMeanwhile_GoesOnAndEndsWithTheWork()
    {
        var screen = new Screenful(_output) { Height = 24 };
        var result = await ShowAsync(Screen(screen), new ManualClock(), progress =>
        {
            for (var i = 0; i < 20; i++)
            {
                if (i == 10) screen.Height = 1;
                progress.Report(new($"layer {i}", "pushing", i / 20.0));
            }
            return Task.FromResult(7);
        }, everything: false);
        Assert.Equal(7, result);
    }

    private IAnsiConsole Screen(int height) => Screen(new Screenful(_output) { Height = height });

    private static IAnsiConsole Screen(Screenful output) => AnsiConsole.Create(new AnsiConsoleSettings
    {
        Out = output,
        Ansi = AnsiSupport.Yes,
        Interactive = InteractionSupport.Yes,
        ColorSystem = ColorSystemSupport.NoColors,
    });

    private sealed class Screenful(TextWriter writer) : IAnsiConsoleOutput
    {
        public TextWriter Writer => writer;
        public bool IsTerminal => true;
        public int Width { get; init; } = 100;
        public int Height { get; set; }
        public void SetEncoding(System.Text.Encoding encoding) { }
    }

    private static Task<T> ShowAsync<T>(
        IAnsiConsole console, IClock clock, Func<IProgress<StageProgress>, Task<T>> work, bool everything = true) =>
        new LiveProgress(console, clock, everything).ShowAsync(name: null, work);

    [Fact]
    public void Artifacts_Saved_ReadBackAndLeaveNoOtherFile()
    {
        var store = new ArtifactStore(_folder, new Redaction());
        var outcome = SampleReport.Of().Stages[0];
        store.Save(outcome);
        store.Save(outcome with { Summary = "again" });
        var read = JsonNode.Parse(File.ReadAllText(Path.Combine(_folder, "BuildImage.json")))!;
        Assert.Equal(["stage", "result", "summary", "facts", "started", "duration", "next"], read.AsObject().Select(field => field.Key));
        Assert.Equal(("again", "Changed", $"{outcome.Duration}"), ($"{read["summary"]}", $"{read["result"]}", $"{read["duration"]}"));
        Assert.Equal(outcome.Facts, read["facts"]!.AsArray().Select(fact => KeyValuePair.Create($"{fact!["key"]}", $"{fact["value"]}")));
        Assert.Equal(["BuildImage.json"], Directory.GetFiles(_folder).Select(Path.GetFileName));
    }

    [Fact]
    public void Artifacts_NameOutsideOfTheFolder_IsRefused() =>
        Assert.Throws<ArgumentException>(() => new ArtifactStore(_folder, new Redaction()).WriteText("../x", "y"));

    [Theory]
    [InlineData(0.04, "0.0 s")]
    [InlineData(9.94, "9.9 s")]
    [InlineData(12.4, "12 s")]
    [InlineData(59.6, "59 s")]
    [InlineData(185, "3 m 05 s")]
    [InlineData(7800, "2 h 10 m")]
    [InlineData(356_400, "4 d 3 h")]
    public void Duration_AsText_IsShort(double seconds, string text) => Assert.Equal(text, Durations.Text(TimeSpan.FromSeconds(seconds)));

    public void Dispose() => Directory.Delete(_folder, recursive: true);
}
