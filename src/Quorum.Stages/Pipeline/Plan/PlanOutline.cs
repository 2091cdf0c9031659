using Quorum.Foundation;

namespace Quorum.Pipeline.Plan;

/// <summary>The body of the short plan: what changes, in which order, for how long and at what cost.</summary>
internal sealed class PlanOutline(PlanFacts facts)
{
    /// <summary>A shortened list keeps its first line, and one that counts the rest.</summary>
    private const int MinListLines = 2;

    /// <param name="room">The number of lines to fit in. Resources that are deleted or replaced are listed in addition.</param>
    /// <param name="told">The warnings and notes that the plan prints anyway.</param>
    public IEnumerable<string> Lines(int room, IReadOnlyCollection<string> told)
    {
        var definitions = facts.ChangesDefinitions ? LinesOf(facts.DeclaredText).Where(IsNews).ToList() : [];
        var resources = LinesOf(facts.ResourceChanges).ToLookup(IsRemoval);
        List<string>[] lists =
        [
            [.. facts.Differences.Where(change => !IsAmong(definitions, change)).Select(change => $"change: {change}")],
            [.. definitions.Select(line => line.StartsWith(' ') ? line : $"cluster/: {line}")],
            [.. facts.RollOutline.Where(IsNews)],
            [.. resources[false].Select((line, index) => index == 0 ? $"resources: {line}" : line)],
        ];
        string[] closing = facts.Kibana is null ? [facts.Infra.CostLine] : [$"Kibana: {facts.Kibana}", facts.Infra.CostLine];

        // Shorten the longest lists first, so that a long list does not push a short one off the screen.
        var limit = lists.Max(list => list.Count);
        while (limit > MinListLines && lists.Sum(list => Math.Min(list.Count, limit)) + closing.Length > room) limit--;
        return [.. lists.SelectMany(list => Shorten(list, limit)), .. resources[true], .. closing];

        bool IsNews(string line) => !told.Contains(line) && !told.Contains($"warning: {line}");
    }

    public static string[] LinesOf(string text) => text.ReplaceLineEndings("\n").Split('\n', StringSplitOptions.RemoveEmptyEntries);

    private bool IsRemoval(string line)
    {
        var removed = (facts.Stack?.Changes ?? []).Where(change => change.Change is "delete" or "replace").Select(change => change.Name);
        return line.StartsWith("  - ", StringComparison.Ordinal) || line.Split(' ', ':').Intersect(removed).Any();
    }

    /// <summary>Returns whether a change such as "user ada (added)" has a line such as "create user ada".</summary>
    private static bool IsAmong(List<string> definitions, string change) =>
        definitions.Exists(line => change.StartsWith($"{line.Split(' ', 2)[^1]} (", StringComparison.Ordinal));

    private static IEnumerable<string> Shorten(List<string> lines, int limit) =>
        lines.Count <= limit ? lines : lines.Take(limit - 1).Append($"  … and {Words.Count(lines.Count - limit + 1, "more line")}");
}
