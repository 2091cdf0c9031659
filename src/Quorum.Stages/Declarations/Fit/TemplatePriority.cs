using Quorum.Declarations.Known;

namespace Quorum.Declarations.Fit;

/// <summary>Checks an index template's priority against the built-in templates for logs, metrics and synthetics.</summary>
internal sealed class TemplatePriority(ClusterContent content, Version version)
{
    private bool IsClusterRead => content.Stored.Count > 0;

    public Incompatibility? Check(Definition template) => BuiltInTemplates()
        .Where(builtIn => builtIn.Id != template.Id)
        .Select(builtIn => Check(template, builtIn))
        .FirstOrDefault(problem => problem is not null);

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
