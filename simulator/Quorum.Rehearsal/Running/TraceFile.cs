using System.Text.Json;
using System.Text.Json.Serialization;
using Quorum.Foundation;
using Quorum.Rehearsal.Checks;
using Quorum.Rehearsal.Scenarios;

namespace Quorum.Rehearsal.Running;

/// <summary>A failure on disk: the scenario that is played again by <c>--replay</c>, what it broke, and a timeline for people.</summary>
internal static class TraceFile
{
    private const int Format = 1;

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        Converters = { new JsonStringEnumConverter() },
    };

    /// <returns>The failure in a line, with how to play it again.</returns>
    public static string Write(string folder, RehearsalResult result)
    {
        var scenario = result.Scenario;
        var path = PathOf(Directory.CreateDirectory(folder).FullName, result);
        var content = new Content(Format, result.Failure, result.Problem, result.Violations, scenario, result.Timeline);
        File.WriteAllText(path, JsonSerializer.Serialize(content, Json));
        var why = result.Violations.IsEmpty ? result.Problem : result.Violations[0].Text;
        var replay = ShellCommand.Of($"{Invocation.Script} Rehearse --replay {path}");
        return $"FAILED seed {scenario.Seed}: {result.Failure}: {why}\n"
            + $"  Reduced to {scenario.Slots.Length} slots and {scenario.Faults.Length} faults: {replay}";
    }

    internal static string PathOf(string folder, RehearsalResult result) =>
        Path.Combine(folder, $"seed-{result.Scenario.Seed}-{result.Failure}.json");

    public static Scenario Read(string path)
    {
        try
        {
            var content = JsonSerializer.Deserialize<Content>(File.ReadAllText(path), Json);
            if (content is { Format: Format, Scenario: { } scenario }) return scenario;
            throw new StageException(
                $"{path} is not a trace of this version (format {content?.Format}, expected {Format})",
                $"run the trace's seed again: {Advice.To("Rehearse").With("--seed", "N")}");
        }
        catch (Exception unreadable) when (unreadable is IOException or JsonException or UnauthorizedAccessException)
        {
            throw new StageException(
                $"the trace {path} cannot be read: {unreadable.Message}",
                "traces of failures are written to artifacts/rehearsal/",
                unreadable);
        }
    }

    private sealed record Content(
        int Format, string Failure, string Problem, IReadOnlyList<Violation> Violations, Scenario Scenario, IReadOnlyList<string> Timeline);
}
