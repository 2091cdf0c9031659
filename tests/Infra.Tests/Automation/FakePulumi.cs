using System.Runtime.Versioning;
using System.Text.RegularExpressions;

namespace Infra.Tests.Automation;

/// <summary>Tests that change the process's PATH run after one another, and beside nothing else.</summary>
[CollectionDefinition("PATH", DisableParallelization = true)]
public sealed class PathCollection;

/// <summary>A <c>pulumi</c> for the PATH that writes down how it is called, and answers with a script for each command.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class FakePulumi : IDisposable
{
    private readonly string? path = Environment.GetEnvironmentVariable("PATH");

    public FakePulumi()
    {
        Directory.CreateDirectory(Path.Combine(Root, "infra"));
        // Of an age that takes its event log as a file.
        Answer("version", "echo v3.200.0");
        Answer("output", "echo '{}'");
        Answer("export", "cat \"$here/state.json\"");
        State = """{"version":3,"deployment":{}}""";
        // An import discards the pending operations. Under another name, nothing reads them.
        Answer("import", """sed 's/"pending_operations"/"discarded"/' "$4" >"$here/state.json" """);
        Answer("history", "echo '[]'");
        Plan("""{"same":3}""");
        var script = Path.Combine(Root, "pulumi");
        File.WriteAllText(script, $$"""
            #!/bin/bash
            here='{{Root}}'
            echo "$*" >>"$here/calls"
            [[ $1 == version ]] || echo "$PWD ${PULUMI_BACKEND_URL:-} ${PULUMI_DEBUG_COMMANDS:-}" >>"$here/env"
            log="${*: -1}" name=$1
            [[ $1 == stack ]] && name=$2
            [[ ! -f $here/answer-$name ]] || . "$here/answer-$name"
            """);
        File.SetUnixFileMode(script, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        Environment.SetEnvironmentVariable("PATH", $"{Root}:{path}");
    }

    public string Root { get; } = Directory.CreateTempSubdirectory("quorum-pulumi-").FullName;

    /// <summary>What an export prints.</summary>
    public string State
    {
        get => File.ReadAllText(Path.Combine(Root, "state.json"));
        set => File.WriteAllText(Path.Combine(Root, "state.json"), value);
    }

    /// <summary>One line for each call; the event log's path, which is random, is shown as FILE.</summary>
    public IReadOnlyList<string> Calls =>
        [.. File.ReadAllLines(Path.Combine(Root, "calls")).Select(call => Regex.Replace(call, @"--event-log \S+", "--event-log FILE"))];

    public IEnumerable<string> Surroundings => File.ReadAllLines(Path.Combine(Root, "env")).Select(line => line.TrimEnd()).Distinct();

    public bool Called(string command) => Calls.Any(call => call.StartsWith(command, StringComparison.Ordinal));

    /// <param name="body">Bash; <c>$log</c> is the last argument, <c>$here</c> the folder <see cref="Root"/>.</param>
    public void Answer(string command, string body) => File.WriteAllText(Path.Combine(Root, $"answer-{command}"), body + "\n");

    /// <summary>Returns a script that answers as the real engine did.</summary>
    public string Replay(int number)
    {
        var file = Path.Combine(Root, $"{number}");
        File.WriteAllText($"{file}.events", Recorded.Text(number, "events"));
        File.WriteAllText($"{file}.stderr", Recorded.Text(number, "stderr"));
        return $"[[ $log != /* ]] || cat '{file}.events' >>\"$log\"; cat '{file}.stderr' >&2; exit {Recorded.Text(number, "exit")}";
    }

    /// <summary>What preview and up do: <c>operation type name</c> for each step.</summary>
    public void Plan(string changes, params string[] steps)
    {
        foreach (var command in new[] { "preview", "up" }) Answer(command, Events(changes, steps));
    }

    public static string Events(string changes, params string[] steps)
    {
        var events = steps.Select(step => step.Split(' ')).Select(step =>
            $$$"""{"resourcePreEvent":{"metadata":{"op":"{{{step[0]}}}","urn":"{{{Urn(step[1], step[2])}}}","type":"{{{step[1]}}}","provider":""} } }""");
        return $$"""
            cat >>"$log" <<'EVENTS'
            {{string.Join('\n', events.Append($$"""{"summaryEvent":{"resourceChanges":{{changes}} } }"""))}}
            EVENTS
            """;
    }

    public static string Urn(string type, string name) => $"urn:pulumi:prod::quorum::{type}::{name}";

    public void Dispose()
    {
        Environment.SetEnvironmentVariable("PATH", path);
        Directory.Delete(Root, recursive: true);
    }
}
