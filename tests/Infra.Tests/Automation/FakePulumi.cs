using System.Collections.Concurrent;
using System.Text.RegularExpressions;

namespace Infra.Tests.Automation;

/// <summary>A <c>pulumi</c> for the PATH that writes down how it is called, and has an answer for each command.</summary>
internal sealed class FakePulumi : IDisposable
{
    private const string EventLogOption = "--event-log=";

    private readonly string? path = Environment.GetEnvironmentVariable("PATH");
    private readonly ConcurrentDictionary<string, Action<StubCall>> answers = new();
    private readonly ConcurrentQueue<StubCall> calls = new();
    private readonly StubProgram program;

    public FakePulumi()
    {
        Directory.CreateDirectory(Path.Combine(Root, "infra"));
        // Of an age that takes its event log as a file.
        Answer("version", call => call.Print("v3.200.0"));
        Answer("output", call => call.Print("{}"));
        Answer("export", call => call.Print(State));
        // An import discards the pending operations. Under another name, nothing reads them.
        Answer("import", call => State = File.ReadAllText(CommandOf(call)[3]).Replace("\"pending_operations\"", "\"discarded\""));
        Answer("history", call => call.Print("[]"));
        Plan("""{"same":3}""");
        program = new(Root, "pulumi", Receive, preferScript: true);
        Environment.SetEnvironmentVariable("PATH", $"{Root}{Path.PathSeparator}{path}");
    }

    public string Root { get; } = Folders.RealPath(Directory.CreateTempSubdirectory("quorum-pulumi-"));

    /// <summary>What an export prints.</summary>
    public string State { get; set; } = """{"version":3,"deployment":{}}""";

    /// <summary>One line for each call, from the command's name on.</summary>
    public IReadOnlyList<string> Calls => [.. calls.Select(call => string.Join(' ', CommandOf(call)))];

    /// <summary>All arguments of each call; the event log's path, which is random, is shown as FILE.</summary>
    public IReadOnlyList<string> CommandLines =>
    [
        .. calls.Select(call => string.Join(' ', call.Arguments.Select(word => IsEventLog(word) ? $"{EventLogOption}FILE" : word))),
    ];

    /// <summary>The calls that work on a stack, with their folders and variables.</summary>
    public IEnumerable<StubCall> StackCalls => calls.Where(call => call.Arguments[0] != "version");

    public IEnumerable<string> Surroundings => StackCalls.Select(SurroundingsOf).Distinct();

    public bool Called(string command) => Calls.Any(call => call.StartsWith(command, StringComparison.Ordinal));

    /// <param name="answer">Answers can be joined with <c>+</c>.</param>
    public void Answer(string command, Action<StubCall> answer) => answers[command] = answer;

    /// <summary>Returns an answer that does nothing after another command has been called.</summary>
    public Action<StubCall> Until(string command, Action<StubCall> answer) => call =>
    {
        if (!Called(command)) answer(call);
    };

    /// <summary>Returns an answer that the real engine gave.</summary>
    /// <param name="without">A regular expression for events to leave out.</param>
    public static Action<StubCall> Replay(int number, string? without = null)
    {
        var recorded = Recorded.Text(number, "events").Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var events = recorded.Where(line => without is null || !Regex.IsMatch(line, without));
        return Log(events) + Fail(int.Parse(Recorded.Text(number, "exit")), Recorded.Text(number, "stderr"));
    }

    public static Action<StubCall> Fail(int exitCode, string error = "") => call => call.Fail(exitCode, error);

    /// <summary>Returns an answer that appends to the call's event log, if it has one.</summary>
    public static Action<StubCall> Log(params IEnumerable<string> events) => call =>
    {
        if (call.Arguments.Find(IsEventLog)?[EventLogOption.Length..] is not { } file) return;

        using var log = new StreamWriter(new FileStream(file, FileMode.Append, FileAccess.Write, FileShare.ReadWrite));
        foreach (var line in events) log.Write(line + "\n");
    };

    /// <summary>What preview and up do: <c>operation type name</c> for each step.</summary>
    public void Plan(string changes, params string[] steps)
    {
        foreach (var command in new[] { "preview", "up" }) Answer(command, Events(changes, steps));
    }

    public static Action<StubCall> Events(string changes, params string[] steps)
    {
        var events = steps.Select(step => step.Split(' ')).Select(step =>
            $$$"""{"resourcePreEvent":{"metadata":{"op":"{{{step[0]}}}","urn":"{{{Urn(step[1], step[2])}}}","type":"{{{step[1]}}}","provider":""} } }""");
        return Log(events.Append($$"""{"summaryEvent":{"resourceChanges":{{changes}} } }"""));
    }

    public static string Urn(string type, string name) => $"urn:pulumi:prod::quorum::{type}::{name}";

    public void Dispose()
    {
        Environment.SetEnvironmentVariable("PATH", path);
        program.Dispose();
        Directory.Delete(Root, recursive: true);
    }

    private static bool IsEventLog(string argument) => argument.StartsWith(EventLogOption, StringComparison.Ordinal);

    // The Automation API puts these two options before the command.
    private static string[] CommandOf(StubCall call) =>
        [.. call.Arguments.SkipWhile(word => word == "--non-interactive" || IsEventLog(word))];

    private static string SurroundingsOf(StubCall call)
    {
        var backend = call.Variables.GetValueOrDefault("PULUMI_BACKEND_URL");
        var debugCommands = call.Variables.GetValueOrDefault("PULUMI_DEBUG_COMMANDS");
        return $"{call.Folder} {backend} {debugCommands}".TrimEnd();
    }

    private void Receive(StubCall call)
    {
        calls.Enqueue(call);
        var words = CommandOf(call);
        var command = words is ["stack", var name, ..] ? name : words[0];
        answers.GetValueOrDefault(command)?.Invoke(call);
    }
}
