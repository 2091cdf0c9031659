namespace Quorum.Scenarios.EndToEnd;

/// <summary>An end-to-end test, which runs a scenario on real nodes.</summary>
/// <param name="Name">The name that selects this test in <c>--trials</c>.</param>
internal sealed record EndToEndTest(string Name, string Description, Func<Lab, Task<EndToEndResult>> Run)
{
    /// <summary>The name of the test's cluster. Tests with the same value run in sequence on one cluster.</summary>
    public string Cluster { get; init; } = "";

    public Shape Shape { get; init; } = Shape.Empty;

    /// <summary>The test that must pass first on the same cluster. That test runs even if it was not selected.</summary>
    public string? Prerequisite { get; init; }

    /// <summary>True if the cluster is reset to its initial state before this test.</summary>
    public bool ResetsCluster { get; init; }

    /// <summary>True if data streams from earlier tests may remain when the cluster is reset.</summary>
    public bool KeepsStreams { get; init; }

    /// <summary>A deprecation warning that must occur, because the test's own indices use a deprecated feature.</summary>
    public string? ExpectedDeprecation { get; init; }

    /// <summary>Creates an end-to-end test from a scenario that normally runs on simulated nodes.</summary>
    public static EndToEndTest Of<T>(string name, string description, Func<T, Task> scenario) where T : LabScenario, new() =>
        new(name, description, async lab =>
        {
            await scenario(new T { Lab = lab });
            return new(description);
        });
}
