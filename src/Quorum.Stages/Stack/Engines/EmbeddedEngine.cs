using System.Text.Json;
using System.Text.Json.Nodes;
using Pulumi.Automation;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Provisioning;
using Quorum.Settings;
using Quorum.Stack.Graph;
using static Quorum.Stack.Engines.PendingOperation;

namespace Quorum.Stack.Engines;

/// <summary>
/// Replaces Pulumi's engine on the embedded AWS. It runs the Pulumi program in test mode, and applies the declared resources one at a time.
/// Like Pulumi, it has deletion protection, pending operations and a lock. Unlike Pulumi, it applies a replacement as an in-place update.
/// </summary>
/// <param name="writes">False for a read-only run, which also works while the embedded AWS is down.</param>
internal sealed class EmbeddedEngine(QuorumSettings settings, bool writes, EmbeddedAccount account, IClock clock) : IStackEngine
{
    private readonly EmbeddedBackend _backend = new(settings, clock);
    private readonly EmbeddedRecovery _recovery = new(settings, account);
    private InfraConfig? _config;
    private ILookup<string, EmbeddedAccount.Entry>? _inTheAccount;
    private (AppliedGraph Saved, ResourceGraph Graph)? _wanted;

    public async Task<StackState> ReadAsync(CancellationToken cancellation)
    {
        var state = await _backend.ReadAsync();
        return state.Exists ? state : await _recovery.FindAsync(queriesAccount: writes, cancellation);
    }

    public async Task ConfigureAsync(InfraConfig config, CancellationToken cancellation)
    {
        (_config, _wanted) = (config, null);
        if (!writes || (await _backend.ReadAsync()).Exists) return;

        var found = await ReadAsync(cancellation);
        var graph = found.Graph with { Stack = settings.Profile, Config = config.ToKeys().ToDictionary() };
        await _backend.SaveAsync(found with { Graph = graph });
        _recovery.Finish();
    }

    public async Task<StackPlan> PreviewAsync(bool refresh, CancellationToken cancellation)
    {
        var wanted = await WantedAsync();
        var before = await PresentAsync(refresh, cancellation);
        var saved = await AppliedGraph.ReadAsync(settings, cancellation);
        var remembered = (await ReadAsync(cancellation)).Graph;
        var drift = GraphDiff.Between(remembered, before.Graph);
        var plan = StackPlan.Between(before.Graph, wanted.Graph);
        return plan with
        {
            Steps = [.. plan.Steps.Select(step => ReplacesBalancer(step) ? step with { Operation = OperationType.Replace } : step)],
            ChangesState = saved?.Json != wanted.Saved.Json,
            Gone = drift.Removed,
            Drifted = [.. drift.Changed.Select(change => change.Key.Urn)],
        };

        bool ReplacesBalancer(PlannedStep step) =>
            step.Type == AwsTypes.Balancer && Replacements.IsBalancerReplaced(before.Graph.ByUrn(step.Urn), wanted.Graph.ByUrn(step.Urn));
    }

    public Task ApplyAsync(bool refresh, CancellationToken cancellation) => _backend.LockedAsync(async () =>
    {
        var wanted = await WantedAsync();
        var before = await SaveRefreshAsync(await PresentAsync(refresh: false, cancellation), refresh ? null : []);
        var known = before.Graph.Resources.ToDictionary(resource => resource.Urn);
        var createsAndUpdates =
            from resource in ResourceOrder.Of(wanted.Graph)
            let old = known.GetValueOrDefault(resource.Urn)
            where old is null || old.Id != resource.Id || !JsonElement.DeepEquals(old.Inputs, resource.Inputs)
            select new PendingOperation(old is null && resource.Custom ? Creating : Updating, resource);

        await CarryOutAsync(
            before, [.. createsAndUpdates, .. Deletions(before, wanted.Graph.Resources.Select(each => each.Urn))], cancellation);
        await _backend.SaveAsync(wanted.Saved, before.Pending);
    });

    public Task DestroyAsync(IReadOnlyList<string> kept, CancellationToken cancellation) => _backend.LockedAsync(async () =>
    {
        var before = await PresentAsync(refresh: false, cancellation);
        foreach (var urn in kept) RequireKnown(before, urn);

        before = await SaveRefreshAsync(before, urns: []);
        await CarryOutAsync(before, Deletions(before, kept), cancellation);
        await _backend.SaveAsync(kept.Count == 0 ? StackState.Missing with { Pending = before.Pending } : await _backend.ReadAsync());
    });

    public Task RefreshAsync(IReadOnlyList<string>? urns, CancellationToken cancellation) => _backend.LockedAsync(async () =>
    {
        var before = await PresentAsync(refresh: false, cancellation);
        foreach (var urn in urns ?? []) RequireKnown(before, urn);

        await SaveRefreshAsync(before, urns);
    });

    public Task UnprotectAsync(string urn, CancellationToken cancellation) => _backend.LockedAsync(async () =>
    {
        var state = await _backend.ReadAsync();
        RequireKnown(state, urn);
        var resources = state.Graph.Resources.Select(resource => resource.Urn == urn ? resource with { Protect = false } : resource);
        await _backend.SaveAsync(state with { Graph = state.Graph with { Resources = [.. resources] } });
    });

    public Task EditStateAsync(StackRepair repair, CancellationToken cancellation) => _backend.LockedAsync(async () =>
    {
        var (graph, _) = await _backend.ReadAsync();
        var leaving = repair.Forgotten.Concat(repair.Adopted.Select(resource => resource.Urn));
        var adopted = repair.Adopted.Select(resource => resource with { IsAdopted = true });
        var resources = graph.Resources.ExceptBy(leaving, resource => resource.Urn).Concat(adopted).Select(Edited);
        var outputs = JsonObject.Create(graph.Outputs)!;
        RepairNote.Write(outputs, repair.Note);

        var repaired = graph with { Resources = [.. resources], Outputs = JsonSerializer.SerializeToElement(outputs) };
        await _backend.SaveAsync(new(repaired, Pending: []));

        GraphResource Edited(GraphResource resource)
        {
            var inputs = JsonObject.Create(resource.Inputs)!;
            return resource with
            {
                Inputs = StackTags.Remove(inputs, repair.ForgottenTags) ? JsonSerializer.SerializeToElement(inputs) : resource.Inputs,
                Protect = resource.Protect || repair.Protected.Contains(resource.Urn),
                IsAdopted = resource.IsAdopted && !repair.Proved.Contains(resource.Urn),
            };
        }
    });

    public Task UnlockAsync()
    {
        _backend.Unlock();
        return Task.CompletedTask;
    }

    public void RequirePartialDestroy()
    {
    }

    public void Dispose() => account.Dispose();

    private async Task<(AppliedGraph Saved, ResourceGraph Graph)> WantedAsync()
    {
        if (_wanted is not null) return _wanted.Value;

        var identity = GraphIdentity.Of(_config!, settings.Profile);
        var saved = await AppliedGraph.ReadAsync(settings, CancellationToken.None);
        var wanted = saved?.Identity == identity ? saved : new(await GraphExport.ExportAsync(_config!, settings.Profile), identity);

        // The Pulumi program's output is cached under a hash of its code and settings. A stack update normally saves that hash, but no
        // update runs if changed code gives the same output. Save the hash here, or every later command would miss the cache.
        if (writes && wanted != saved && wanted.Json == saved?.Json) await AppliedGraph.SaveAsync(settings, wanted, CancellationToken.None);
        return _wanted ??= (wanted, wanted.Graph);
    }

    private async Task<StackState> PresentAsync(bool refresh, CancellationToken cancellation)
    {
        var state = await ReadAsync(cancellation);
        var entries = await _recovery.ListAsync(state, writes, cancellation);
        _inTheAccount = entries?.ToLookup(entry => entry.Resource.Urn);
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
        if (_inTheAccount is null) return (state, null);

        // Imitate real Pulumi: a refresh uses the ignoreTags of the last stack update, not the value that is configured now.
        var ignoredTags = StackTags.IgnoredBy(state.Graph);
        RefusedCallException? failure = null;
        var resources = state.Graph.Resources.Select(Read).OfType<GraphResource>().ToList();
        return (state with { Graph = state.Graph with { Resources = resources } }, failure);

        GraphResource? Read(GraphResource resource)
        {
            if (resource.Id is null || urns?.Contains(resource.Urn) == false) return resource;
            if (EntryOf(resource)?.ReadError is not { } error) return Refreshed(resource, ignoredTags);

            failure = new(resource.Urn, error);
            return resource;
        }
    }

    /// <returns>Null if the account has no resource with this id.</returns>
    private GraphResource? Refreshed(GraphResource resource, List<string> ignoredTags)
    {
        if (EntryOf(resource) is not { } found) return null;

        var declared = _wanted?.Graph.ByUrn(resource.Urn) ?? resource;
        var seen = EmbeddedDrift.Seen(resource with { IgnoreChanges = declared.IgnoreChanges }, found.Resource, ignoredTags);
        if (found.IsIntact) return resource with { Id = found.Resource.Id, Inputs = seen };

        // The embedded AWS reports this resource as damaged. Add a dummy input, so that the next stack update sees a difference and applies
        // the resource again.
        var inputs = JsonObject.Create(seen)!;
        inputs["drift"] = true;
        return resource with { Id = found.Resource.Id, Inputs = JsonSerializer.SerializeToElement(inputs) };
    }

    private EmbeddedAccount.Entry? EntryOf(GraphResource resource) => _inTheAccount?[resource.Urn]
        .FirstOrDefault(entry => entry.AwsId is null || entry.AwsId == resource.Id || entry.Resource.Id == resource.Id);

    private PendingOperation WithWhatOthersAdded(PendingOperation operation, StackState before)
    {
        var known = operation.Kind == Updating ? before.Graph.ByUrn(operation.Resource.Urn) : null;
        if (known is null || EntryOf(known) is not { } found) return operation;

        return operation with { Resource = EmbeddedDrift.Updated(known, found.Resource, operation.Resource) };
    }

    private static List<PendingOperation> Deletions(StackState state, IEnumerable<string> staying)
    {
        var leaving = ResourceOrder.Of(state.Graph).Reverse().ExceptBy(staying, resource => resource.Urn).ToList();
        if (leaving.Find(resource => resource.Protect) is { } kept)
            throw new RefusedCallException(kept.Urn, "it cannot be deleted because it is protected");

        return leaving.ConvertAll(resource => new PendingOperation(Deleting, resource));
    }

    private static GraphResource RequireKnown(StackState state, string urn) =>
        state.Graph.ByUrn(urn) ?? throw new RefusedCallException(urn, "the stack has no such resource");

    private async Task CarryOutAsync(StackState before, List<PendingOperation> operations, CancellationToken cancellation)
    {
        foreach (var operation in operations)
        {
            cancellation.ThrowIfCancellationRequested();
            _backend.Note(operation, succeeded: null);
            try
            {
                if (operation.Resource.Id is not null) await account.CallAsync(WithWhatOthersAdded(operation, before));
                _backend.Note(operation, succeeded: true);
            }
            catch (RefusedCallException refused)
            {
                if (operation.Kind == Creating) refused.FailedCreates = [operation.Resource];
                if (operation.Kind == Deleting) refused.FailedDeletes = [operation.Resource.Urn];
                _backend.Note(operation, succeeded: false);
                await _backend.SaveAsync(await _backend.ReadAsync());
                throw;
            }
        }
    }
}
