namespace Quorum.Workshop.Testing;

internal enum TestEnd { Passed, Failed, Skipped }

/// <param name="Name">With its class and arguments, and without the namespace.</param>
/// <param name="Reason">Why it failed or was skipped.</param>
internal sealed record TestResult(string Name, TestEnd End, string Reason = "")
{
    /// <summary>Null for a failure of the program itself.</summary>
    public TestCase? Case { get; init; }

    public double Seconds { get; init; }

    /// <summary>What the test wrote to its output helper.</summary>
    public string Output { get; init; } = "";
}
