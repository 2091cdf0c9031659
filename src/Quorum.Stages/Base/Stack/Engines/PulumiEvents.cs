using System.Collections.Concurrent;
using System.Text.Json;
using Pulumi.Automation;
using Pulumi.Automation.Events;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Quorum.Base.Stack.Engines;

/// <summary>Collects the events of one Pulumi command, and derives the plan and the causes of a failure from them.</summary>
internal sealed class PulumiEvents
{
    private readonly ConcurrentQueue<PlannedStep> _steps = [];
    private readonly ConcurrentQueue<DiagnosticEvent> _errors = [];
    private readonly ConcurrentQueue<string> _currentTagKeys = [], _urnsWithChangedInputs = [], _failedDeletes = [];
    private readonly ConcurrentDictionary<string, Drift> _driftByUrn = [];
    private readonly ConcurrentQueue<(string, string)> _removedTags = [];
    private readonly ConcurrentQueue<GraphResource> _creates = [], _failedCreates = [], _missing = [];
    private volatile bool _changesOutputs, _changesStateEntries;
    private volatile int _unchangedCount;

    /// <summary>The last error of each resource. Earlier errors are omitted because a provider may report the same error twice.</summary>
    public IReadOnlyList<string> Causes => [.. _errors.GroupBy(error => error.Urn).Select(errors => CauseOf(errors.Last()))];

    /// <summary>True if the preview failed only because of protected resources. Such a preview still reports its steps.</summary>
    public bool FailedOnlyOnProtection => BlockedSteps.Any() && _errors.All(IsAboutProtection);

    public IReadOnlyList<GraphResource> FailedCreates => [.. _failedCreates];

    public IReadOnlyList<string> FailedDeletes => [.. _failedDeletes];

    public IReadOnlyList<string> FailedUrns => [.. _errors.Select(error => error.Urn).OfType<string>()];

    public StackPlan Plan => new(
        [.. _steps],
        _unchangedCount,
        _changesOutputs || _changesStateEntries || !_missing.IsEmpty,
        [.. BlockedSteps])
    {
        PresentTags = [.. _currentTagKeys.Distinct()],
        RemovedTags = [.. _removedTags],
        Creates = [.. _creates],
        MissingResources = [.. _missing],
        Drifted = [.. _driftByUrn.Keys],
        ChangedInProgram = [.. _urnsWithChangedInputs],
    };

    private IEnumerable<PlannedStep> BlockedSteps =>
        from error in _errors.Where(IsAboutProtection).DistinctBy(error => error.Urn)
        where !string.IsNullOrEmpty(error.Urn)
        select new PlannedStep(error.Urn!, error.Urn!.Split("::")[^2].Split('$')[^1], OperationType.Delete);

    public static bool IsChange(OperationType operation) =>
        operation is not (OperationType.Same or OperationType.Read or OperationType.Refresh);

    public void Add(EngineEvent engineEvent)
    {
        if (engineEvent.ResourcePreEvent?.Metadata is { } step && IsChange(step.Op)) AddStep(step);
        if (engineEvent.ResourcePreEvent?.Metadata is { Op: OperationType.Create } create && CreatedResourceOf(create) is { } wanted)
            _creates.Enqueue(wanted);
        if (CreatedResourceOf(engineEvent.ResourceOperationFailedEvent?.Metadata) is { } failed) _failedCreates.Enqueue(failed);
        if (engineEvent.ResourceOperationFailedEvent?.Metadata is { Op: OperationType.Delete } delete) _failedDeletes.Enqueue(delete.Urn);
        if (engineEvent.ResourceOutputsEvent?.Metadata is { Op: OperationType.Refresh } refresh) AddRefresh(refresh);

        if (engineEvent.SummaryEvent?.ResourceChanges is { } counts) _unchangedCount = counts.GetValueOrDefault(OperationType.Same);
        if (engineEvent.DiagnosticEvent is { Severity: "error" } error && error.Message.Trim() is not ("update failed" or "preview failed"))
            _errors.Enqueue(error);

        if (engineEvent.ResourceOutputsEvent?.Metadata is not { Op: OperationType.Same, Old: { } old, New: { } now } finishedStep) return;
        if (old.Protect is true != now.Protect is true) _changesStateEntries = true;

        // Pulumi sends two outputs events for the root resource, and only the last contains the new outputs.
        if (finishedStep.Type == PulumiExport.RootType) _changesOutputs = !JsonElement.DeepEquals(OutputsOf(old), OutputsOf(now));
    }

    private void AddStep(StepEventMetadata step)
    {
        // Providers and components do not exist in AWS, so their steps change only the state.
        if (step.Type.Split(':')[0] is "pulumi" or "quorum") _changesStateEntries = true;
        else _steps.Enqueue(new(step.Urn, step.Type, step.Op));

        if (step.Op != OperationType.Update) return;

        AddTags(step);
        if (step is { Old: { } old, New: { } wanted }) CompareInputs(step.Urn, InputsOf(old), InputsOf(wanted));
    }

    private void CompareInputs(string urn, JsonElement old, JsonElement wanted)
    {
        var drift = _driftByUrn.GetValueOrDefault(urn);
        var saved = drift?.SavedInputs ?? old;
        if (!JsonElement.DeepEquals(saved, wanted)) _urnsWithChangedInputs.Enqueue(urn);

        // The program takes some manual changes over, such as a team's target group. That update repairs nothing.
        if (drift?.Properties.Exists(name => Differs(name, saved, wanted)) == true) _driftByUrn.TryRemove(urn, out _);
    }

    private void AddTags(StepEventMetadata update)
    {
        if (update.Old is null) return;

        var currentKeys = StackTags.KeysIn(OutputsOf(update.Old)).ToList();
        var wantedKeys = StackTags.KeysIn(JsonSerializer.SerializeToElement(update.New?.Inputs));
        currentKeys.ForEach(_currentTagKeys.Enqueue);
        foreach (var key in currentKeys.Except(wantedKeys)) _removedTags.Enqueue((update.Urn, key));
    }

    private void AddRefresh(StepEventMetadata refresh)
    {
        if (refresh.Old is not { Custom: true } old) return;

        if (refresh.New is null) _missing.Enqueue(ResourceOf(refresh, old) with { Id = old.Id });
        else if (DriftedProperties(old, refresh.New) is [_, ..] names) _driftByUrn[refresh.Urn] = new(names, InputsOf(old));
    }

    /// <summary>
    /// Returns what was changed outside Pulumi, by comparing a resource's outputs before and after a refresh. Only properties that the
    /// resource itself configures are compared. For example, a role has not drifted just because another resource attached a policy to it.
    /// </summary>
    private static List<string> DriftedProperties(StepEventStateMetadata old, StepEventStateMetadata now)
    {
        var (before, after) = (OutputsOf(old), OutputsOf(now));
        return [.. old.Inputs.Keys.Union(now.Inputs.Keys).Where(name => Differs(name, before, after))];
    }

    private static bool Differs(string property, JsonElement before, JsonElement after) =>
        !LeavesOf(property, JsonPaths.ElementAt(before, property))
            .ToHashSet()
            .SetEquals(LeavesOf(property, JsonPaths.ElementAt(after, property)));

    /// <summary>Flattens JSON into strings such as <c>tags.Name=es-a1</c>. Empty values and array indexes are omitted.</summary>
    private static IEnumerable<string> LeavesOf(string path, JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => value.EnumerateObject().SelectMany(member => LeavesOf($"{path}.{member.Name}", member.Value)),
        JsonValueKind.Array => value.EnumerateArray().SelectMany(item => LeavesOf(path, item)),
        _ => $"{value}" is "" ? [] : [$"{path}={value}"],
    };

    private static GraphResource? CreatedResourceOf(StepEventMetadata? step) =>
        step is { Op: OperationType.Create or OperationType.CreateReplacement, New: { Custom: true } state }
            ? ResourceOf(step, state)
            : null;

    private static GraphResource ResourceOf(StepEventMetadata step, StepEventStateMetadata state) => new(
        step.Type, step.Urn.Split("::")[^1], step.Urn, state.Parent, Custom: true,
        InputsOf(state), Id: null, Dependencies: [], state.Protect is true);

    private static JsonElement InputsOf(StepEventStateMetadata state) => JsonSerializer.SerializeToElement(state.Inputs);

    private static JsonElement OutputsOf(StepEventStateMetadata state) => JsonSerializer.SerializeToElement(state.Outputs);

    private static bool IsAboutProtection(DiagnosticEvent error) =>
        error.Message.Contains("marked for protection", StringComparison.Ordinal)
        || error.Message.Contains("because it is protected", StringComparison.Ordinal);

    private static string CauseOf(DiagnosticEvent error)
    {
        var lines = error.Message.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        var withoutTrace = lines.Where(line => !line.StartsWith("at ", StringComparison.Ordinal));
        var reason = string.Join(' ', withoutTrace).TrimEnd(':');
        return string.IsNullOrEmpty(error.Urn) ? reason : StackException.Cause(error.Urn, reason);
    }

    private sealed record Drift(List<string> Properties, JsonElement SavedInputs);
}
