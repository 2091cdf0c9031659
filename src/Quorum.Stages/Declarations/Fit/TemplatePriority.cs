using Quorum.Declarations.Known;

namespace Quorum.Declarations.Fit;

/// <summary>Checks an index template's priority against other templates, including the built-in ones for logs and metrics.</summary>
internal sealed class TemplatePriority(ClusterContent content, Version version)
{
    private bool IsClusterRead => content.Stored.Count > 0;

    public Incompatibility? Check(Definition template) => BuiltInTemplates()
        .Where(builtIn => builtIn.Id != template.Id)
        .Select(builtIn => Check(template, builtIn))
        .FirstOrDefault(problem => problem is not null);

    /// <summary>Finds the patterns for which Elasticsearch would always choose another template. Templates are never merged.</summary>
    /// <param name="declared">The templates that have a file.</param>
    public IEnumerable<Incompatibility> FindHidden(IReadOnlyList<Definition> declared)
    {
        // A template that Quorum has applied either has a file, or is about to be removed.
        var madeByHand = content.Stored.Values.Where(each => each.Id.Kind == Kind.Template && !content.AppliedRecords.ContainsKey(each.Id));
        var templates = declared.UnionBy(madeByHand, each => each.Id).ToList();
        return
            from template in declared
            from other in templates
            where other.Priority > template.Priority
            from pattern in PatternsOf(template)
            where PatternsOf(other).Any(otherPattern => Covers(otherPattern, pattern))
            select new Incompatibility(
                template,
                $"this template does not apply to {pattern}, because {other.Id.DisplayName} has a higher priority",
                $"set a priority above {other.Priority}, and copy from the other template what these indices need");
    }

    private static IEnumerable<string> PatternsOf(Definition template) => JsonTree.Texts(template.Body["index_patterns"]);

    private static bool Covers(string outer, string inner) =>
        outer == inner || (outer is [.. var prefix, '*'] && inner.StartsWith(prefix, StringComparison.Ordinal));

    private IEnumerable<Definition> BuiltInTemplates()
    {
        var shipped = BuiltIns.Of(Kind.Template.Api, version).Select(each => new Definition(new(Kind.Template, each.Key), each.Value));
        if (IsClusterRead)
            return shipped.Select(each => content.Stored.GetValueOrDefault(each.Id)).OfType<Definition>().Where(each => each.IsBuiltIn);

        return content.NodeSettings.GetValueOrDefault("stack.templates.enabled", "true") == "true" ? shipped : [];
    }

    private Incompatibility? Check(Definition template, Definition builtIn)
    {
        var builtInPattern = JsonTree.Texts(builtIn.Body["index_patterns"]).First();
        var overlapping = JsonTree.Texts(template.Body["index_patterns"])
            .Where(pattern => Vocabulary.PatternsOverlap(pattern, builtInPattern))
            .ToList();
        var remedy = $"set a priority above {builtIn.Priority}, such as 500";

        // DefinitionValidator finds a clash with the templates of a running cluster.
        if (overlapping.Count > 0 && template.Priority == builtIn.Priority && !IsClusterRead)
        {
            var clash = $"the built-in {builtIn.Id} matches the same indices with the same priority {builtIn.Priority}";
            return new(template, clash, remedy, IsRefused: content.WasRead);
        }

        // A pattern such as *-app overlaps only by chance.
        var isIntentional = overlapping.Exists(pattern => !pattern.StartsWith('*'));
        if (!isIntentional || template.Priority >= builtIn.Priority) return null;

        return new(
            template,
            $"this template does not apply to {builtInPattern}, because the built-in {builtIn.Id} has a higher priority",
            remedy);
    }
}
