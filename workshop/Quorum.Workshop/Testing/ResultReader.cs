using System.Text.Json.Nodes;

namespace Quorum.Workshop.Testing;

/// <summary>Reads the lines that xunit prints with <c>-automated</c>.</summary>
internal sealed class ResultReader(IEnumerable<TestCase> selectedTests)
{
    private readonly Dictionary<string, TestCase> _cases = selectedTests.ToDictionary(test => test.ID);
    private readonly Dictionary<string, string> _startedNames = [];
    private readonly HashSet<string> _finishedIds = [];

    /// <summary>A failure for each chosen test that has no result.</summary>
    public IEnumerable<TestResult> MissingResults =>
        from test in _cases.Values
        where !_finishedIds.Contains(test.ID)
        let reason = _startedNames.ContainsKey(test.ID) ? "the test started but did not finish" : "the test was selected but did not run"
        select new TestResult(ShortName(test, test.DisplayName), TestOutcome.Failed, reason) { Case = test };

    public static bool IsMessage(string line) => line.StartsWith("{\"$type\"", StringComparison.Ordinal) && line.EndsWith('}');

    /// <returns>The test result, or null if the line does not report a result.</returns>
    public TestResult? Read(string line)
    {
        if (!IsMessage(line)) return null;

        var message = JsonNode.Parse(line)!;
        var type = $"{message["$type"]}";
        if (type == "test-starting") _startedNames[$"{message["TestCaseUniqueID"]}"] = $"{message["TestDisplayName"]}";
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

    private TestResult ToResult(JsonNode message, TestOutcome outcome, string reason)
    {
        var test = _cases[$"{message["TestCaseUniqueID"]}"];
        _finishedIds.Add(test.ID);
        return new(ShortName(test, _startedNames.GetValueOrDefault(test.ID, test.DisplayName)), outcome, reason)
        {
            Case = test,
            Seconds = (double?)message["ExecutionTime"] ?? 0,
            Output = $"{message["Output"]}",
        };
    }
}
