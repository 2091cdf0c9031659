using System.Text.Json.Nodes;

namespace Quorum.Workshop.Testing;

/// <summary>Reads the lines that xunit prints with <c>-automated</c>.</summary>
internal sealed class ResultReader(IEnumerable<TestCase> chosen)
{
    private readonly Dictionary<string, TestCase> _cases = chosen.ToDictionary(test => test.ID);
    private readonly Dictionary<string, string> _names = [];
    private readonly HashSet<string> _ended = [];

    /// <summary>A failure for each chosen test that has no result.</summary>
    public IEnumerable<TestResult> MissingResults =>
        from test in _cases.Values
        where !_ended.Contains(test.ID)
        let reason = _names.ContainsKey(test.ID) ? "the test started but did not finish" : "the test was selected but did not run"
        select new TestResult(ShortName(test, test.DisplayName), TestOutcome.Failed, reason) { Case = test };

    public static bool IsMessage(string line) => line.StartsWith("{\"$type\"", StringComparison.Ordinal) && line.EndsWith('}');

    /// <returns>The test result, or null if the line does not report a result.</returns>
    public TestResult? Read(string line)
    {
        if (!IsMessage(line)) return null;

        var message = JsonNode.Parse(line)!;
        var type = $"{message["$type"]}";
        if (type == "test-starting") _names[$"{message["TestCaseUniqueID"]}"] = $"{message["TestDisplayName"]}";
        if (type == "error" || type.EndsWith("cleanup-failure", StringComparison.Ordinal))
            return new(type, TestOutcome.Failed, Failure(message));

        return type switch
        {
            "test-passed" => ToResult(message, TestOutcome.Passed, ""),
            "test-failed" => ToResult(message, TestOutcome.Failed, Failure(message)),
            "test-skipped" => ToResult(message, TestOutcome.Skipped, $"{message["Reason"]}"),
            "test-not-run" => ToResult(message, TestOutcome.Skipped, "the test runs only when it is selected by name"),
            _ => null,
        };
    }

    private static string ShortName(TestCase test, string name) =>
        name.StartsWith(test.Class, StringComparison.Ordinal) ? name[(test.Class.LastIndexOf('.') + 1)..] : name;

    private static string Failure(JsonNode message) =>
        string.Join('\n', message["Messages"]!.AsArray().Concat(message["StackTraces"]!.AsArray()));

    private TestResult ToResult(JsonNode message, TestOutcome end, string reason)
    {
        var test = _cases[$"{message["TestCaseUniqueID"]}"];
        _ended.Add(test.ID);
        return new(ShortName(test, _names.GetValueOrDefault(test.ID, test.DisplayName)), end, reason)
        {
            Case = test,
            Seconds = (double?)message["ExecutionTime"] ?? 0,
            Output = $"{message["Output"]}",
        };
    }
}
