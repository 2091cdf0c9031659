using System.Runtime.InteropServices;
using Quorum.Bench;
using Quorum.Foundation;

// Quorum.Bench ROOT [runs=N] [POINT+POINT…] [publish]: measures and writes artifacts/bench.json and bench.md. ./build.sh Bench calls it.
const int defaultRuns = 3, mostRuns = 100, badInput = 2, notMeasured = 3;

var points = AllBenchmarks.All;
var runs = defaultRuns;
var chosen = new List<string>();
var publish = false;
foreach (var argument in args.Skip(1))
{
    if (argument == "publish") publish = true;
    else if (!argument.StartsWith("runs=", StringComparison.Ordinal)) chosen.AddRange(argument.Split('+', StringSplitOptions.TrimEntries));
    else if (!int.TryParse(argument["runs=".Length..], out runs)) runs = 0;
}
string[] problems =
[
    .. chosen.Except(points.Keys).Select(name => $"BenchPoints = {name}: expected names joined by +: {string.Join(", ", points.Keys)}"),
    .. runs is < 1 or > mostRuns ? [$"BenchRuns: expected a whole number from 1 to {mostRuns}"] : Array.Empty<string>(),
];
if (problems.Length > 0)
{
    Console.Error.WriteLine(string.Join(Environment.NewLine, problems));
    return badInput;
}

// What was started is ended by whoever started it, also after Ctrl+C.
var interrupted = false;
void Interrupt(PosixSignalContext signal) => (signal.Cancel, interrupted) = (true, true);
using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Interrupt);
using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Interrupt);

var measured = new Measurements(Path.GetFullPath(args[0]), runs);
var failed = 0;
Console.WriteLine(Row.Header);
foreach (var (name, run) in points)
{
    if (interrupted || (chosen.Count > 0 && !chosen.Contains(name))) continue;
    Console.Error.WriteLine($"{DateTime.Now:HH:mm:ss} measuring {name} …");
    measured.Point = name;
    try
    {
        await run(measured);
    }
    catch (Exception error)
    {
        // What could not be measured fails the run at its end; the other points are still told.
        failed++;
        Console.Error.WriteLine($"{name} was not measured: {(error is StageException ? error.Message : error)}");
        measured.Add(new("Failed", "all", "", []) { Skipped = "see the output of this run" });
    }
    measured.Save(publish: false);
}
measured.Save(publish && !interrupted);
return failed > 0 || interrupted ? notMeasured : 0;
