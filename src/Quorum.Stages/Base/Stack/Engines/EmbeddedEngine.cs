using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Infra.Export;
using static Quorum.Base.Stack.Engines.PendingOperation;

namespace Quorum.Base.Stack.Engines;

/// <summary>
/// Replaces Pulumi's engine on the embedded AWS. It runs the Pulumi program in test mode, and applies the declared resources one at a time.
/// Like Pulumi, it has deletion protection, pending operations and a lock.
/// </summary>
/// <param name="canWrite">False for a read-only run, which also works while the embedded AWS is down.</param>
internal sealed class EmbeddedEngine(QuorumSettings settings, bool canWrite, EmbeddedAccount account, IClock clock) : IStackEngine
{
    private readonly EmbeddedBackend _backend = new(settings, clock);
    private readonly EmbeddedRecovery _recovery = new(settings, account);
    private InfraConfig? _config;
    private ILookup<string, EmbeddedAccount.Entry>? _liveResources;
    private Dictionary<string, string> _deniedReads = [];
    private (AppliedGraph Saved, ResourceGraph Graph)? _desiredGraph;

    public async Task<StackState> ReadAsync(CancellationToken cancellation)
    {
        var state = await _backend.ReadAsync();
        return state.Exists ? state : await _recovery.RebuildStateAsync(queriesAccount: canWrite, cancellation);
    }

    public async Task ConfigureAsync(InfraConfig config, CancellationToken cancellation)
    {
        (_config, _desiredGraph) = (config, null);
        if (!canWrite || (await _backend.ReadAsync()).Exists) return;

        var found = await ReadAsync(cancellation);
        var graph = found.Graph with { Stack = settings.Profile, Config = config.ToKeys().ToDictionary() };
        await _backend.SaveAsync(found with { Graph = graph });
        _recovery.DeleteLegacyKeptFile();
    }

    public async Task<StackPlan> PreviewAsync(bool refresh, CancellationToken cancellation)
    {
        var wanted = await DesiredGraphAsync();
        var before = await CurrentStateAsync(refresh, cancellation);
        var saved = AppliedGraph.Read(settings);
        var stateGraph = (await ReadAsync(cancellation)).Graph;
        var drift = GraphDiff.Between(stateGraph, before.Graph);
        var programChanges = GraphDiff.Between(stateGraph, wanted.Graph).Changed
            .ToDictionary(change => change.Key.Urn, change => change.Value);
        var driftToRevert = drift.Changed
            .Where(change => !change.Value.Intersect(programChanges.GetValueOrDefault(change.Key.Urn, [])).Any());
        return new EmbeddedSteps(before.Graph, wanted.Graph).Plan() with
        {
            ChangesState = saved?.Json != wanted.Saved.Json,
            MissingResources = drift.Removed,
            Drifted = [.. driftToRevert.Select(change => change.Key.Urn)],
            ChangedInProgram = [.. programChanges.Keys],
        };
    }

    public Task ApplyAsync(bool refresh, CancellationToken cancellation) => _backend.RunLockedAsync(async () =>
    {
        var wanted = await DesiredGraphAsync();
        var before = await SaveRefreshAsync(await CurrentStateAsync(refresh: false, cancellation), refresh ? null : []);
        var operations = new EmbeddedSteps(before.Graph, wanted.Graph).Operations(resource => EntryOf(resource)?.AwsId);
        var createdWithOutputs = await ApplyStepsAsync(before, operations, cancellation);

        var resources = wanted.Graph.Resources.Select(resource => createdWithOutputs.GetValueOrDefault(resource.Urn, resource));
        if (createdWithOutputs.Count == 0) await _backend.SaveAsync(wanted.Saved, before.Pending);
        else await _backend.SaveAsync(new(wanted.Graph with { Resources = [.. resources] }, before.Pending));
    });

    public Task DestroyAsync(IReadOnlyList<string> keptUrns, CancellationToken cancellation) => _backend.RunLockedAsync(async () =>
    {
        var before = await CurrentStateAsync(refresh: false, cancellation);
        foreach (var urn in keptUrns) RequireInState(before, urn);

        before = await SaveRefreshAsync(before, urns: []);
        var leftovers = EmbeddedSteps.SupersededDeletions(before.Graph).Where(operation => !keptUrns.Contains(operation.Resource.Urn));
        await ApplyStepsAsync(before, [.. EmbeddedSteps.Deletions(before.Graph, keptUrns), .. leftovers], cancellation);
        await _backend.SaveAsync(keptUrns.Count == 0 ? StackState.Missing with { Pending = before.Pending } : await _backend.ReadAsync());
    });

    public Task RefreshAsync(IReadOnlyList<string>? urns, CancellationToken cancellation) => _backend.RunLockedAsync(async () =>
    {
        var before = await CurrentStateAsync(refresh: false, cancellation);
        foreach (var urn in urns ?? []) RequireInState(before, urn);

        await SaveRefreshAsync(before, urns);
    });

    public Task UnprotectAsync(string urn, CancellationToken cancellation) => _backend.RunLockedAsync(async () =>
    {
        var state = await _backend.ReadAsync();
        RequireInState(state, urn);
        var resources = state.Graph.Resources.Select(resource => resource.Urn == urn ? resource with { Protect = false } : resource);
        await _backend.SaveAsync(state with { Graph = state.Graph with { Resources = [.. resources] } });
    });

    public Task EditStateAsync(StackRepair repair, CancellationToken cancellation) => _backend.RunLockedAsync(async () =>
    {
        var (graph, _) = await _backend.ReadAsync();
        var removedUrns = repair.ToForget.Concat(repair.Adopted.Select(resource => resource.Urn));
        var adopted = repair.Adopted.Select(resource => resource with { IsAdopted = true, IsPendingReplacement = false, Outputs = null });
        var current = graph.Current.ExceptBy(removedUrns, resource => resource.Urn).Concat(adopted).ToList();
        var superseded = graph.Resources.Where(resource => resource.IsSuperseded && !repair.ToForget.Contains(resource.Urn));
        var resources = current.UnionBy(superseded, resource => (resource.Urn, resource.Id)).Select(ApplyEdit);
        var outputs = JsonObject.Create(graph.Outputs)!;
        RepairNote.Write(outputs, repair.Note);

        var repaired = graph with { Resources = [.. resources], Outputs = JsonSerializer.SerializeToElement(outputs) };
        await _backend.SaveAsync(new(repaired, Pending: []));

        GraphResource ApplyEdit(GraphResource resource) => resource with
        {
            Inputs = EmbeddedDrift.WithoutTags(resource.Inputs, repair.TagsToForget),
            Outputs = resource.Outputs is { } savedOutputs ? EmbeddedDrift.WithoutTags(savedOutputs, repair.TagsToForget) : null,
            Protect = resource.Protect || repair.ToProtect.Contains(resource.Urn),
            IsAdopted = resource.IsAdopted && !repair.VerifiedImports.Contains(resource.Urn),
        };
    });

    public Task UnlockAsync()
    {
        _backend.Unlock();
        return Task.CompletedTask;
    }

    public void RequirePartialDestroySupport()
    {
    }

    public void Dispose() => account.Dispose();

    private async Task<(AppliedGraph Saved, ResourceGraph Graph)> DesiredGraphAsync()
    {
        if (_desiredGraph is not null) return _desiredGraph.Value;

        var identity = GraphIdentity.Of(_config!, settings.Profile);
        var saved = AppliedGraph.Read(settings);
        var wanted = saved?.ProgramHash == identity ? saved : new(await GraphExport.ExportAsync(_config!, settings.Profile), identity);

        // The Pulumi program's output is cached under a hash of its code and settings. A stack update normally saves that hash, but no
        // update runs if changed code gives the same output. Save the hash here, or every later command would miss the cache.
        if (canWrite && wanted != saved && wanted.Json == saved?.Json) AppliedGraph.Save(settings, wanted);
        return _desiredGraph ??= (wanted, wanted.Graph);
    }

    private async Task<StackState> CurrentStateAsync(bool refresh, CancellationToken cancellation)
    {
        var state = await ReadAsync(cancellation);
        var listing = await _recovery.ListAsync(state, canWrite, cancellation);
        _liveResources = listing?.Resources.ToLookup(entry => entry.Resource.Urn);
        _deniedReads = listing?.DeniedReads ?? [];
        if (!refresh) return state;

        var (refreshed, failure) = Refresh(state, urns: null);
        return failure is null ? refreshed : throw failure;
    }

    /// <summary>
    /// Refreshes and saves the state. As in Pulumi, this drops all pending operations except creates, and saves the values that were read
    /// even if the refresh fails.
    /// </summary>
    private async Task<StackState> SaveRefreshAsync(StackState state, IReadOnlyList<string>? urns)
    {
        var creates = state.Pending.Where(operation => operation.Kind == Creating);
        var (refreshed, failure) = Refresh(state with { Pending = [.. creates] }, urns);
        await _backend.SaveAsync(refreshed);
        return failure is null ? refreshed : throw failure;
    }

    /// <param name="urns">Null for all resources.</param>
    private (StackState State, RefusedCallException? Failure) Refresh(StackState state, IReadOnlyList<string>? urns)
    {
        if (_liveResources is null) return (state, null);

        // Imitate real Pulumi: a refresh uses the ignoreTags of the last stack update, not the value that is configured now.
        var ignoredTags = StackTags.IgnoredBy(state.Graph);
        RefusedCallException? failure = null;
        var resources = state.Graph.Resources.Select(Read).OfType<GraphResource>().ToList();
        return (state with { Graph = state.Graph with { Resources = resources } }, failure);

        GraphResource? Read(GraphResource resource)
        {
            if (resource.Id is null || resource.IsPendingReplacement || urns?.Contains(resource.Urn) == false) return resource;

            var error = _deniedReads.GetValueOrDefault(resource.Type) ?? EntryOf(resource)?.ReadError;
            if (error is null) return RefreshResource(resource, ignoredTags);

            failure = new(resource.Urn, error);
            return resource;
        }
    }

    /// <returns>Null if the account has no resource with this id.</returns>
    private GraphResource? RefreshResource(GraphResource resource, List<string> ignoredTags)
    {
        if (EntryOf(resource) is not { } found) return null;
        if (resource.IsSuperseded) return resource;

        var declared = _desiredGraph?.Graph.ByUrn(resource.Urn) ?? resource;
        var refreshedValues = EmbeddedDrift.RefreshedInputs(
            resource with { IgnoreChanges = declared.IgnoreChanges }, found.Resource, ignoredTags);
        resource = resource with { Id = found.Resource.Id };
        if (found.IsIntact) return EmbeddedDrift.WithRefreshedValues(resource, refreshedValues);

        // The embedded AWS reports this resource as damaged. Add a dummy input, so that the next stack update sees a difference and applies
        // the resource again.
        var inputs = JsonObject.Create(refreshedValues)!;
        inputs["drift"] = true;
        return EmbeddedDrift.WithRefreshedValues(resource, JsonSerializer.SerializeToElement(inputs));
    }

    private EmbeddedAccount.Entry? EntryOf(GraphResource resource) => _liveResources?[resource.Urn]
        .FirstOrDefault(entry => entry.AwsId is null || entry.AwsId == resource.Id || entry.Resource.Id == resource.Id);

    private PendingOperation WithForeignChanges(PendingOperation operation, StackState before)
    {
        var savedResource = operation.Kind == Updating ? before.Graph.ByUrn(operation.Resource.Urn) : null;
        if (savedResource is null || EntryOf(savedResource) is not { } found) return operation;

        return operation with
        {
            Resource = EmbeddedDrift.AsUpdated(EmbeddedDrift.WithOutputsAsInputs(savedResource), found.Resource, operation.Resource)
        };
    }

    private static GraphResource RequireInState(StackState state, string urn) =>
        state.Graph.ByUrn(urn) ?? throw new RefusedCallException(urn, "the stack has no such resource");

    /// <returns>The created resources whose outputs differ from their inputs, by URN.</returns>
    private async Task<Dictionary<string, GraphResource>> ApplyStepsAsync(
        StackState before, List<PendingOperation> operations, CancellationToken cancellation)
    {
        var createdWithOutputs = new Dictionary<string, GraphResource>();
        foreach (var operation in operations)
        {
            cancellation.ThrowIfCancellationRequested();
            _backend.AppendToJournal(operation, succeeded: null);
            try
            {
                var appliedResource = await SendAsync(operation, before);
                if (operation.Kind == Creating && appliedResource.Outputs is not null)
                    createdWithOutputs[appliedResource.Urn] = appliedResource;
                _backend.AppendToJournal(operation with { Resource = appliedResource }, succeeded: true);
            }
            catch (RefusedCallException refused)
            {
                if (operation.Kind == Creating) refused.FailedCreates = [operation.Resource];
                if (operation is { Kind: Deleting, Resource: { IsSuperseded: false, IsPendingReplacement: false } })
                    refused.FailedDeletes = [operation.Resource.Urn];
                _backend.AppendToJournal(operation, succeeded: false);
                await _backend.SaveAsync(await _backend.ReadAsync());
                throw;
            }
        }

        return createdWithOutputs;
    }

    /// <returns>The resource as the state has it after the call.</returns>
    private async Task<GraphResource> SendAsync(PendingOperation operation, StackState before)
    {
        var resource = operation.Resource;
        if (resource.Id is null) return resource;

        var result = await account.CallAsync(WithForeignChanges(operation, before));
        if (result.Outputs is not { } outputs) return resource;

        var refreshedValues = EmbeddedDrift.RefreshedInputs(resource, resource with { Inputs = outputs }, [.. _config!.IgnoreTags]);
        return EmbeddedDrift.WithRefreshedValues(resource, refreshedValues);
    }
}
