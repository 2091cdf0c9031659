using System.Text.Json;
using Quorum.Infra;
using Quorum.Provisioning;

namespace Quorum.Stack.Engines;

/// <summary>What a stack has. Inputs may hold secrets in the clear, so they belong in no message.</summary>
/// <param name="Graph">Its outputs may be older or newer than its resources.</param>
/// <param name="Pending">The calls that were under way when a run died. AWS may or may not have carried each one out.</param>
internal sealed record StackState(ResourceGraph Graph, IReadOnlyList<PendingOperation> Pending)
{
    public static StackState Missing { get; } =
        new(new(InfraProgram.Project, "", new Dictionary<string, string>(), [], JsonElement.Parse("{}")), []) { Exists = false };

    public bool Exists { get; private init; } = true;

    /// <summary>Null when the stack has nothing of any cluster, and on the embedded AWS, which holds only one.</summary>
    public StackOwner? Owner { get; init; }

    /// <summary>By URN, what the provider last read of each resource. Null where the graph's inputs are that already.</summary>
    public IReadOnlyDictionary<string, JsonElement>? Outputs { get; init; }

    public IEnumerable<string> PendingDeletes =>
        Pending.Where(operation => operation.Kind == PendingOperation.Deleting).Select(operation => operation.Resource.Urn);

    /// <summary>The creates whose result is unknown: those that Pulumi lists, and those that a repair has noted.</summary>
    public IEnumerable<GraphResource> PendingCreates =>
        Pending.Where(operation => operation.Kind == PendingOperation.Creating).Select(operation => operation.Resource)
            .Concat(RepairNote.In(Graph)?.Creates ?? [])
            .Where(resource => resource.Custom)
            .DistinctBy(resource => resource.Urn);

    /// <summary>Returns a resource with the values that the last refresh has found, or null when the stack lacks it.</summary>
    public GraphResource? AsFound(string urn) =>
        Graph.ByUrn(urn) is { } known ? known with { Inputs = Outputs?[urn] ?? known.Inputs } : null;
}

internal sealed record PendingOperation(string Kind, GraphResource Resource)
{
    public const string Creating = "creating", Updating = "updating", Deleting = "deleting";
}
