using Quorum.Base.Clients.Elasticsearch.Client;

namespace Quorum.Features.Declarations.Governing;

/// <summary>
/// Lets a restore judge <c>cluster/</c> by the values and the data from before it. The rule is applied before the global state is replaced,
/// because the restore's record has room only for the result.
/// </summary>
/// <param name="text">The result of <see cref="ReadAsync"/>, or null if the restore lacks it.</param>
/// <param name="folderHash">The hash of the folder that is applied now. A result for another folder says nothing about this one.</param>
internal sealed class RestoreBaseline(string? text, string folderHash)
{
    private const int MarkLength = 6;

    private readonly string[]? _marks = text?.Split(' ') is [var folder, .. var marks] && folder == folderHash ? marks : null;

    /// <summary>Returns the folder's hash, and a mark for each definition whose change would need a consent now.</summary>
    public static async Task<string> ReadAsync(
        ElasticsearchClient client, IReadOnlyList<Definition> declared, string folderHash, CancellationToken cancellation)
    {
        var content = await ClusterContent.ReadKindsAsync(client, GoverningChanges.Kinds, cancellation);
        var changes = declared.Where(wanted => !content.IsAppliedUnchanged(wanted))
            .Select(wanted => new Change(Verb.Update, wanted.Id, wanted, content.Stored.GetValueOrDefault(wanted.Id), LastApplied: null));
        var governing = new GoverningChanges(new(client, cancellation), content.Stored, changes);
        var findings = await governing.FindAsync(await governing.Streams.WritesAsync(declared));
        var causes = findings.SelectMany(finding => finding.Causes).Where(cause => !cause.Id.Kind.IsOfAStream);
        return string.Join(' ', causes.Select(cause => MarkOf(cause.Id, isNew: cause.Stored is null)).Distinct().Prepend(folderHash));
    }

    /// <summary>No consent counts in a restore, and nothing shortens a stream, whose retention no restore can pause.</summary>
    public Finding Decide(Finding finding)
    {
        if (_marks is null || finding.Causes.Any(cause => IsMarked(cause.Id))) return finding;

        var ofStreams = finding.Causes.Where(cause => cause.Id.Kind.IsOfAStream || cause.Id.Kind == Kind.Setting).ToList();
        return ofStreams is [] ? finding with { Ruling = Ruling.Write } : finding with { Ruling = Ruling.Leave, Causes = ofStreams };
    }

    private static string MarkOf(Id id, bool isNew) => JsonTree.Hash($"{id} {isNew}")[..MarkLength];

    private bool IsMarked(Id id) => _marks!.Contains(MarkOf(id, isNew: true)) || _marks!.Contains(MarkOf(id, isNew: false));
}
