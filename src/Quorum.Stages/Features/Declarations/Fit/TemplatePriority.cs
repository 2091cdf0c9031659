using Quorum.Features.Declarations.Known;

namespace Quorum.Features.Declarations.Fit;

/// <summary>Checks an index template's priority against other templates, including the built-in ones for logs and metrics.</summary>
internal sealed class TemplatePriority(ClusterContent content, Version version)
{
    private bool IsClusterRead => content.Stored.Count > 0;

    public Incompatibility? Check(Definition template) => BuiltInTemplates()
        .Where(builtIn => builtIn.Id != template.Id)
        .Select(builtIn => Check(template, builtIn))
        .FirstOrDefault(problem => problem is not null);

    /// <summary>Finds the patterns for which Elasticsearch would always choose another template. Templates are never merged.</summary>
    /// <remarks>A pattern is matched as if it were an index's name, so only another wildcard can cover its wildcard.</remarks>
    public static IEnumerable<Incompatibility> FindHidden(IEnumerable<Definition> templates, IReadOnlyCollection<Definition> others) =>
        from template in templates
        from pattern in template.IndexPatterns
        from other in others
        where other.Matches(pattern) && other.Priority > template.Priority
        select new Incompatibility(
            template,
            $"this template does not apply to {pattern}, because {other.Id.DisplayName} has a higher priority",
            $"set a priority above {other.Priority}, and copy from the other template what these indices need; or delete the pattern");

    /// <summary>Refuses only a new or changed file, because a template from an incident must not block every deployment.</summary>
    /// <param name="declared">The templates that have a file.</param>
    public IEnumerable<Incompatibility> FindHiddenByHand(IReadOnlyList<Definition> declared)
    {
        // A template that Quorum has applied either has a file, or is about to be removed.
        var madeByHand = content.Stored.Values.ExceptBy(declared.Select(each => each.Id), each => each.Id)
            .Where(each => !content.AppliedRecords.ContainsKey(each.Id));
        return
            from hidden in FindHidden(declared, [.. madeByHand])
            let applied = content.AppliedRecords.GetValueOrDefault(hidden.Source.Id)
            select hidden with { IsRefused = applied?.DeclaredHash != hidden.Source.Hash };
    }

    private IEnumerable<Definition> BuiltInTemplates()
    {
        var shipped = BuiltIns.Of(Kind.Template.Api, version).Select(each => new Definition(new(Kind.Template, each.Key), each.Value));
        if (IsClusterRead)
            return shipped.Select(each => content.Stored.GetValueOrDefault(each.Id)).OfType<Definition>().Where(each => each.IsBuiltIn);

        return content.NodeSettings.GetValueOrDefault("stack.templates.enabled", "true") == "true" ? shipped : [];
    }

    private Incompatibility? Check(Definition template, Definition builtIn)
    {
        var builtInPattern = builtIn.IndexPatterns.First();
        var overlapping = template.IndexPatterns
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
            remedy,
            IsRefused: overlapping.Exists(builtIn.Matches));
    }
}
