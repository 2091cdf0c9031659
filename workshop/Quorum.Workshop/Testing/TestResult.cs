namespace Quorum.Workshop.Testing;

internal enum TestOutcome { Passed, Failed, Skipped }

/// <param name="Name">The test's name, with its class and arguments but without the namespace.</param>
/// <param name="Reason">Why the test failed or was skipped.</param>
internal sealed record TestResult(string Name, TestOutcome Outcome, string Reason = "")
{
    /// <summary>The test case, or null if the test program itself failed.</summary>
    public TestCase? Case { get; init; }

    public double Seconds { get; init; }

    /// <summary>What the test wrote to its output helper.</summary>
    public string Output { get; init; } = "";
}
