using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Finding;
using Quorum.Base.Stack.Graph;

namespace Quorum.Base.Stack;

/// <summary>
/// Runs <c>pulumi refresh</c> without letting Pulumi take over other people's tags or resources. After the refresh, this class removes them
/// from the Pulumi state; nothing changes in AWS. If the run is interrupted, a <see cref="RepairNote"/> lets the next run finish that
/// cleanup.
/// </summary>
internal sealed class SavedRefresh(ClusterStack stack, CancellationToken cancellation)
{
    private readonly RepairNote _repairNote = RepairNote.ReadOrEmpty(stack.State.Graph);

    private ResourceGraph Graph => stack.State.Graph;

    /// <summary>
    /// Imports existing AWS resources into the Pulumi state, and keeps only those that belong to this cluster. Ownership is checked after
    /// the import, when a refresh has read each resource's tags. Also clears Pulumi's pending creates.
    /// </summary>
    /// <param name="adopted">The resources to import, each with its id.</param>
    /// <returns>The resources that failed the ownership check.</returns>
    public async Task<List<GraphResource>> ImportAndVerifyAsync(IReadOnlyList<GraphResource> adopted)
    {
        var imported = Ownership.ImportsNeedingRefresh(stack.State, stack.Settings.ClusterName)
            .Concat(adopted)
            .Select(resource => resource.Urn);
        var staleUrns = _repairNote.Stale.Where(urn => Graph.ByUrn(urn) is not null).Union(imported).ToList();
        var note = new RepairNote([], staleUrns, [.. _repairNote.OwnTags.Union(StackTags.KeysOf(adopted))]);

        await stack.EditStateAsync(new() { Adopted = adopted, Note = note }, cancellation, keepRunRecord: true);
        return await RefreshAndDropForeignAsync(staleUrns, note);
    }

    public async Task RefreshAllAsync()
    {
        var savedResources = Graph.Resources.Where(resource => resource.Custom).ToList();
        if (savedResources.Count == 0) return;

        await stack.EditStateAsync(new() { Note = _repairNote }, cancellation, keepRunRecord: true);
        await RefreshAndDropForeignAsync(urns: null, _repairNote);
        stack.Log.ReportMissing(savedResources.Where(resource => Graph.ByUrn(resource.Urn) is null));
    }

    private async Task<List<GraphResource>> RefreshAndDropForeignAsync(IReadOnlyList<string>? urns, RepairNote note)
    {
        var declared = Graph;
        await RefreshAsync(urns, note);

        var foreign = Ownership.UnverifiedImports(stack.State, declared, stack.Settings.ClusterName);
        var verified = Graph.Resources.Where(resource => resource.IsAdopted && note.Stale.Contains(resource.Urn)).Except(foreign).ToList();
        var refreshed = Graph.Resources.Where(resource => resource.Custom).Select(resource => stack.State.RefreshedResource(resource.Urn)!);
        var repair = new StackRepair
        {
            VerifiedImports = verified.ConvertAll(resource => resource.Urn),
            ToForget = foreign.ConvertAll(resource => resource.Urn),
            TagsToForget = [.. StackTags.KeysOf(refreshed).Except(note.OwnTags)],
        };
        await stack.EditStateAsync(repair, cancellation);

        foreach (var resource in declared.Resources.IntersectBy(repair.VerifiedImports, each => each.Urn))
            stack.Log.ReportAdopted(resource);
        foreach (var resource in foreign)
            stack.Log.Report(
                resource.Name,
                "is not imported into the stack",
                $"AWS already has a resource with the required name, {resource.Id}, but it may belong to somebody else");
        return foreign;
    }

    private async Task RefreshAsync(IReadOnlyList<string>? urns, RepairNote note)
    {
        try
        {
            if (urns is not []) await stack.RefreshAsync(urns, cancellation);
        }
        catch (StackException failure)
        {
            var hasForgotten = await new GuessedImports(stack).TryForgetAsync(failure, note, cancellation);
            if (!hasForgotten && urns is null && failure.IsAccessDenied) throw failure.OfDeniedRefresh();
            if (!hasForgotten) throw;

            await RefreshAsync(urns?.Where(urn => Graph.ByUrn(urn) is not null).ToList(), note);
        }
    }
}
