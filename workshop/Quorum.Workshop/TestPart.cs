using System.Text.Json.Nodes;
using System.Xml.Linq;

namespace Quorum.Workshop;

/// <summary>
/// Which tests of a program a target runs. The long ones have <c>[Trait("Kind", "Scenario")]</c>, on the class or the method.
/// </summary>
/// <param name="Target">The target that runs this part.</param>
/// <param name="AreScenarios">Null for all tests.</param>
internal sealed record TestPart(string Target, bool? AreScenarios)
{
    private const string Trait = "Kind", Value = "Scenario";

    public static TestPart Quick { get; } = new("Test", false);

    public static TestPart Scenarios { get; } = new("TestScenarios", true);

    public static TestPart Whole { get; } = new("Test", null);

    /// <summary>The test program's arguments that choose this part.</summary>
    public string[] Filter => AreScenarios is { } wanted ? [wanted ? "-trait" : "-trait-", $"{Trait}={Value}"] : [];

    /// <summary>Each method of the program is either chosen or left for the other part.</summary>
    /// <param name="listing">What the program prints for <c>-list full/json</c>, without a filter.</param>
    public (IReadOnlySet<string> Chosen, int Left) Split(string listing)
    {
        var tests = JsonNode.Parse(listing)!.AsArray().Select(test => test!).ToList();
        var chosen = tests.Where(test => (AreScenarios ?? IsScenario(test)) == IsScenario(test)).Select(Name).ToHashSet();
        return (chosen, tests.Select(Name).Except(chosen).Count());

        static string Name(JsonNode test) => $"{test["Class"]}.{test["Method"]}";

        static bool IsScenario(JsonNode test) => test["Traits"]?[Trait]?.AsArray().Any(value => $"{value}" == Value) ?? false;
    }

    /// <summary>The chosen methods of which the program's results say nothing.</summary>
    public static IReadOnlyList<string> Missing(IEnumerable<string> chosen, XElement results) =>
    [
        .. chosen.Except(results.Descendants("test").Select(test => $"{test.Attribute("type")?.Value}.{test.Attribute("method")?.Value}"))
            .Order(StringComparer.Ordinal),
    ];
}
