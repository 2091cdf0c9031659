namespace Quorum.Workshop.Testing;

/// <summary>The names that <c>--test-project</c> accepts for the scenarios.</summary>
internal static class TestProjects
{
    public const string Scenarios = "Scenario.Tests";

    // The project was released under these names, so they must keep working.
    private static readonly string[] FormerNames = ["BadDay.Tests", "Story.Tests"];

    public static string? CurrentName(string? name) =>
        FormerNames.Contains(name, StringComparer.OrdinalIgnoreCase) ? Scenarios : name;
}
