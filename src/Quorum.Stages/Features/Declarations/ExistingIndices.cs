namespace Quorum.Features.Declarations;

/// <summary>Points out that a template change does not affect existing indices, because people often expect that it does.</summary>
internal static class ExistingIndices
{
    /// <param name="plannedDefinitions">The definitions that the cluster will have.</param>
    /// <returns>Null if the change affects no template, or if no existing index matches the template.</returns>
    public static string? NoteOn(Change change, ClusterContent content, IReadOnlyCollection<Definition> plannedDefinitions)
    {
        var changesBody = change.Verb == Verb.Create || change.Differences.Any(difference => !IsOfStreams(difference));
        if (change.Wanted is null || !change.ChangesCluster || !changesBody) return null;

        var templates = plannedDefinitions.Where(each => each.Id.Kind == Kind.Template && IsOrUses(each, change.Id)).ToList();
        var indices = content.Indices.Select(index => index.Name)
            .Where(index => templates.Exists(template => ClusterContent.IsTemplateOf(index, template, plannedDefinitions)))
            .ToList();
        if (indices.Count == 0) return null;

        var subject = indices.Count == 1
            ? $"the existing index {indices[0]} stays as it is"
            : $"{indices.Count} existing indices stay as they are, such as {indices[0]}";
        return $"{subject}; the change applies only to new indices, and to a data stream at its next rollover";
    }

    /// <summary>Quorum applies a template's lifecycle and stream options to its existing streams.</summary>
    private static bool IsOfStreams(string path) => path.Split('.', ':') is ["template", "lifecycle" or "data_stream_options", ..];

    private static bool IsOrUses(Definition template, Id id) => template.Id == id || template.Components.Contains(id);
}
