using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Infra.Tests.Provider;

/// <summary>Every attribute that the provider has read from the account, even if a plan does not compare it.</summary>
/// <param name="Lines">One line per attribute, in the form <c>resource/attribute = value</c>.</param>
internal sealed record AccountContents(IReadOnlyList<string> Lines)
{
    public static AccountContents Of(JsonNode plan) => new(
    [
        .. from resource in plan["prior_state"]?["values"]?["root_module"]?["resources"]?.AsArray() ?? []
           from leaf in JsonLeaves.Of(resource["values"], $"{resource["name"]}")
           where leaf.Value.Length > 0
           select $"{leaf.Path} = {leaf.Value}",
    ]);

    /// <param name="ignoredPatterns">Patterns of the lines that may differ.</param>
    public IEnumerable<string> DifferencesFrom(AccountContents expected, params string[] ignoredPatterns)
    {
        var leftOver = Lines.Except(expected.Lines).Select(line => $"left over: {line}");
        var missing = expected.Lines.Except(Lines).Select(line => $"missing: {line}");
        return leftOver.Concat(missing).Where(line => !ignoredPatterns.Any(pattern => Regex.IsMatch(line, pattern)));
    }
}
