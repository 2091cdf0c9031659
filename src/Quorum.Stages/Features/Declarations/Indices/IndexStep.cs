using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Features.Declarations.Indices;

/// <summary>What a deployment has to do for one file of <c>cluster/indices</c>.</summary>
/// <param name="Record">Null if the file has never been deployed.</param>
/// <param name="Number">The number of the next index, if one has to be created.</param>
internal sealed record IndexStep(Definition File, IndexRecord? Record, int Number)
{
    public string Alias => File.Id.Name;

    public string NewName => $"{Alias}-{Number}";

    /// <summary>The index that serves the name, with its differences from the file. Null if there is none that Deploy may change.</summary>
    public (IndexDescription Index, IndexDiff Diff)? Live { get; init; }

    /// <summary>Why the index is left as it is. Only a warning lets the deployment succeed.</summary>
    public Problem? Obstacle { get; init; }

    /// <summary>Null if there is nothing to do.</summary>
    public Verb? Verb => Live switch
    {
        _ when Obstacle is not null => Declarations.Verb.Skip,
        null => Declarations.Verb.Create,
        { Diff.NeedsRebuild: true } => Declarations.Verb.Rebuild,
        { Diff.Keys.Count: > 0 } => Declarations.Verb.Update,
        { Index: var index } => Record is { IsPending: false } && Record.IsOf(index.Settings) ? null : Declarations.Verb.Adopt,
    };

    /// <summary>The name of the consent to rebuild this index from this file.</summary>
    public string RebuildName =>
        Consent.NameOf($"reindex-{Alias}", $"{Live?.Index.Definition.Uuid}", File.Hash, $"{Record?.FailedRebuilds ?? 0}");

    /// <summary>The step as a line of a plan or of a run's summary.</summary>
    public Change ToChange() => new(Verb!.Value, File.Id, Wanted: null, Stored: null, LastApplied: null, Verb switch
    {
        Declarations.Verb.Skip => Obstacle!.What,
        Declarations.Verb.Create => $"an alias of the new index {NewName}",
        Declarations.Verb.Rebuild => $"from {Live?.Index.Name} into {NewName}",
        Declarations.Verb.Update => $"{Live?.Index.Name}, in place",
        _ => $"{Live?.Index.Name} exists, and from now on Quorum manages it from its file in cluster/",
    });
}
