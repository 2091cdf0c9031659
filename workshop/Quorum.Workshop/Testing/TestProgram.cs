using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.Json;
using Quorum.Foundation;

namespace Quorum.Workshop.Testing;

/// <summary>The compiled program of a test project. It lists its tests, and runs those that are chosen.</summary>
internal sealed class TestProgram(string root, string project, IReadOnlyDictionary<string, string> variables)
{
    private const int LogTailLines = 20;

    /// <summary>
    /// A script that runs a program at low priority. It also lowers the priority of the session (autogroup), because Linux divides CPU time
    /// among sessions and containers before it applies a process's nice value.
    /// </summary>
    private const string LowPriorityScript = """{ echo 15 >/proc/self/autogroup; } 2>/dev/null; exec nice -n 15 "$@" """;

    /// <summary>A test program that prints nothing for this long is considered hung. No single test takes this long.</summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromHours(1);

    public string Project => project;

    private string Program => Path.Combine(root, "tests", project, "bin", "Debug", $"{project}.dll");

    /// <exception cref="StageException">The program lists no test.</exception>
    public async Task<List<TestCase>> ListAsync(CancellationToken cancellation)
    {
        var lines = new List<string>();
        await ExecuteAsync(["-noColor", "-preEnumerateTheories", "-list", "full/json"], lines.Add, isLowPriority: false, cancellation);
        var listing = lines.Find(line => line.StartsWith("[{", StringComparison.Ordinal))
            ?? throw new StageException($"{project} lists no test: {string.Join('\n', lines)}", $"dotnet {Program} -list tests");
        return [.. JsonSerializer.Deserialize<List<TestCase>>(listing)!.DistinctBy(test => test.ID)];
    }

    /// <param name="partName">The base name of the output files in <c>artifacts/tests</c>.</param>
    /// <param name="onResult">Called as soon as each result is available. Every selected test gets a result, even if the program
    /// crashes.</param>
    public async Task RunAsync(string partName, IReadOnlyList<TestCase> tests, Action<TestResult> onResult, CancellationToken cancellation)
    {
        var basePath = Path.Combine(Directory.CreateDirectory(Path.Combine(root, "artifacts", "tests")).FullName, partName);
        string[] options = ["-automated", "-preEnumerateTheories", "-result-xml", $"{basePath}.xml"];
        File.Delete($"{basePath}.xml");
        File.WriteAllLines($"{basePath}.rsp", [.. options, .. tests.SelectMany(test => (string[])["-id", test.ID])]);

        var reader = new ResultReader(tests);
        var log = new List<string>();
        var hasFailed = false;
        // The interruption property test has no real-time deadlines, so it runs at a lower CPU priority than the other tests.
        var exit = await ExecuteAsync(
            ["@@", $"{basePath}.rsp"], Read, isLowPriority: tests.All(test => test.IsInterruptionTest), cancellation);

        var missing = reader.MissingResults.ToList();
        if (exit != 0 && (!hasFailed || missing.Count > 0))
            Report(new(partName, TestOutcome.Failed, $"it ended with exit code {exit}:\n{string.Join('\n', log.TakeLast(LogTailLines))}"));
        missing.ForEach(Report);
        File.WriteAllLines($"{basePath}.log", log);

        void Read(string line)
        {
            if (!ResultReader.IsMessage(line)) log.Add(line);
            else if (reader.Read(line) is { } result) Report(result);
        }

        void Report(TestResult result)
        {
            hasFailed |= result.Outcome == TestOutcome.Failed;
            log.Add($"{result.Outcome} in {result.Seconds:0.0} s: {result.Name}\n{result.Reason}\n{result.Output}".TrimEnd());
            onResult(result);
        }
    }

    private async Task<int> ExecuteAsync(string[] arguments, Action<string> onLine, bool isLowPriority, CancellationToken cancellation)
    {
        var needsOwnSession = isLowPriority && OperatingSystem.IsLinux();
        var start = needsOwnSession
            ? DotNet.StartInfoOf("sh", root, ["-c", LowPriorityScript, "sh", "dotnet", Program, .. arguments])
            : DotNet.StartInfoOf("dotnet", root, [Program, .. arguments]);
        start.StartDetached = needsOwnSession;
        foreach (var (name, value) in variables) start.Environment[name] = value;

        using var process = Process.Start(start)!;
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        using var killOnCancel = timeout.Token.Register(() => Terminate(process));
        process.StandardInput.Close();
        var errors = process.StandardError.ReadToEndAsync(CancellationToken.None);
        timeout.CancelAfter(IdleTimeout);
        while (await process.StandardOutput.ReadLineAsync(CancellationToken.None) is { } line)
        {
            timeout.CancelAfter(IdleTimeout);
            onLine(line);
        }

        await process.WaitForExitAsync(CancellationToken.None);
        cancellation.ThrowIfCancellationRequested();
        onLine(await errors);
        return process.ExitCode;
    }

    /// <summary>
    /// Kills the test program. A program that runs end-to-end tests first gets time to remove its containers, which would otherwise keep
    /// running.
    /// </summary>
    private void Terminate(Process process)
    {
        if (variables.ContainsKey(EndToEndChoice.Variable) && !OperatingSystem.IsWindows())
        {
            process.Signal(PosixSignal.SIGTERM);
            process.WaitForExit(TimeSpan.FromMinutes(1));
        }
        process.Kill(entireProcessTree: true);
    }
}
