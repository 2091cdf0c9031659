using System.Collections.Concurrent;
using System.Text.Json;
using Pulumi.Automation;
using Pulumi.Automation.Events;
using Quorum.Provisioning;
using Quorum.Stack.Graph;

namespace Quorum.Stack.Engines;

/// <summary>Collects the events of one Pulumi command, and derives the plan and the causes of a failure from them.</summary>
internal sealed class PulumiEvents
{
    private readonly ConcurrentQueue<PlannedStep> _steps = [];
    private readonly ConcurrentQueue<DiagnosticEvent> _errors = [];
    private readonly ConcurrentQueue<string> _tags = [], _drifted = [], _failedDeletes = [];
    private readonly ConcurrentQueue<(string, string)> _removedTags = [];
    private readonly ConcurrentQueue<GraphResource> _creates = [], _failedCreates = [], _gone = [];
    private volatile bool _changesOutputs, _changesProtection;
    private volatile int _same;

    /// <summary>The last error of each resource. Earlier errors are omitted because a provider may report the same error twice.</summary>
    public IReadOnlyList<string> Causes => [.. _errors.GroupBy(error => error.Urn).Select(errors => CauseOf(errors.Last()))];

    /// <summary>True if the preview failed only because of protected resources. Such a preview still reports its steps.</summary>
    public bool FailedOnlyOnProtection => Blocked.Any() && _errors.All(IsAboutProtection);

    public IReadOnlyList<GraphResource> FailedCreates => [.. _failedCreates];

    public IReadOnlyList<string> FailedDeletes => [.. _failedDeletes];

    public StackPlan Plan => new([.. _steps], _same, _changesOutputs || _changesProtection || !_gone.IsEmpty, [.. Blocked])
    {
        PresentTags = [.. _tags.Distinct()],
        RemovedTags = [.. _removedTags],
        Creates = [.. _creates],
        Gone = [.. _gone],
        Drifted = [.. _drifted],
    };

    private IEnumerable<PlannedStep> Blocked =>
        from error in _errors.Where(IsAboutProtection).DistinctBy(error => error.Urn)
        where !string.IsNullOrEmpty(error.Urn)
        select new PlannedStep(error.Urn!, error.Urn!.Split("::")[^2].Split('$')[^1], OperationType.Delete);

    public static bool Changes(OperationType operation) =>
        operation is not (OperationType.Same or OperationType.Read or OperationType.Refresh);

    public void Add(EngineEvent engineEvent)
    {
        if (engineEvent.ResourcePreEvent?.Metadata is { } step && Changes(step.Op)) _steps.Enqueue(new(step.Urn, step.Type, step.Op));
        if (engineEvent.ResourcePreEvent?.Metadata is { Op: OperationType.Update } update) AddTags(update);

        if (CreatedBy(engineEvent.ResourcePreEvent?.Metadata) is { } wanted) _creates.Enqueue(wanted);
        if (CreatedBy(engineEvent.ResourceOperationFailedEvent?.Metadata) is { } failed) _failedCreates.Enqueue(failed);
        if (engineEvent.ResourceOperationFailedEvent?.Metadata is { Op: OperationType.Delete } delete) _failedDeletes.Enqueue(delete.Urn);
        if (engineEvent.ResourceOutputsEvent?.Metadata is { Op: OperationType.Refresh } refresh) AddRefresh(refresh);

        if (engineEvent.SummaryEvent?.ResourceChanges is { } counts) _same = counts.GetValueOrDefault(OperationType.Same);
        if (engineEvent.DiagnosticEvent is { Severity: "error" } error && error.Message.Trim() is not ("update failed" or "preview failed"))
            _errors.Enqueue(error);

        if (engineEvent.ResourceOutputsEvent?.Metadata is not { Op: OperationType.Same, Old: { } old, New: { } now } done) return;
        if (old.Protect is true != now.Protect is true) _changesProtection = true;

        // Pulumi sends two outputs events for the root resource, and only the last contains the new outputs.
        if (done.Type == PulumiExport.RootType) _changesOutputs = !JsonElement.DeepEquals(OutputsOf(old), OutputsOf(now));
    }

    private void AddTags(StepEventMetadata update)
    {
        if (update.Old is null) return;

        var present = StackTags.KeysIn(OutputsOf(update.Old)).ToList();
        var wanted = StackTags.KeysIn(JsonSerializer.SerializeToElement(update.New?.Inputs));
        present.ForEach(_tags.Enqueue);
        foreach (var key in present.Except(wanted)) _removedTags.Enqueue((update.Urn, key));
    }

    private void AddRefresh(StepEventMetadata refresh)
    {
        if (refresh.Old is not { Custom: true } old) return;

        if (refresh.New is null) _gone.Enqueue(ResourceOf(refresh, old) with { Id = old.Id });
        else if (HasDrifted(old, refresh.New)) _drifted.Enqueue(refresh.Urn);
    }

    /// <summary>
    /// Returns true if a resource was changed outside Pulumi, by comparing its outputs before and after a refresh. Only properties that the
    /// resource itself configures are compared. For example, a role has not drifted just because another resource attached a policy to it.
    /// </summary>
    private static bool HasDrifted(StepEventStateMetadata old, StepEventStateMetadata now)
    {
        var names = old.Inputs.Keys.Union(now.Inputs.Keys).ToList();
        return !ValuesOf(OutputsOf(old)).SetEquals(ValuesOf(OutputsOf(now)));

        HashSet<string> ValuesOf(JsonElement outputs) => [.. names.SelectMany(name => LeavesOf(name, PulumiExport.At(outputs, name)))];
    }

    /// <summary>Flattens JSON into strings such as <c>tags.Name=es-a1</c>. Empty values and array indexes are omitted.</summary>
    private static IEnumerable<string> LeavesOf(string path, JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => value.EnumerateObject().SelectMany(member => LeavesOf($"{path}.{member.Name}", member.Value)),
        JsonValueKind.Array => value.EnumerateArray().SelectMany(item => LeavesOf(path, item)),
        _ => $"{value}" is "" ? [] : [$"{path}={value}"],
    };

    private static GraphResource? CreatedBy(StepEventMetadata? step) =>
        step is { Op: OperationType.Create, New: { Custom: true } state } ? ResourceOf(step, state) : null;

    private static GraphResource ResourceOf(StepEventMetadata step, StepEventStateMetadata state) => new(
        step.Type, step.Urn.Split("::")[^1], step.Urn, state.Parent, Custom: true,
        JsonSerializer.SerializeToElement(state.Inputs), Id: null, Dependencies: [], state.Protect is true);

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
}
