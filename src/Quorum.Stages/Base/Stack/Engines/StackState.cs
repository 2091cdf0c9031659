using System.Text.Json;
using Quorum.Base.Stack.Graph;
using Quorum.Infra;

namespace Quorum.Base.Stack.Engines;

/// <summary>The saved state of a stack. Inputs may contain secrets in plain text, so never include them in a message.</summary>
/// <param name="Graph">The stack's resources and outputs. After a failed update, the outputs may not match the resources.</param>
/// <param name="Pending">The calls that were in progress when a run was killed. AWS may or may not have completed each call.</param>
internal sealed record StackState(ResourceGraph Graph, IReadOnlyList<PendingOperation> Pending)
{
    public static StackState Missing { get; } =
        new(new(InfraProgram.Project, "", new Dictionary<string, string>(), [], JsonElement.Parse("{}")), []) { Exists = false };

    public bool Exists { get; private init; } = true;

    /// <summary>Null if no resource in the stack has a cluster tag. Always null on the embedded AWS, which has only one cluster.</summary>
    public StackOwner? Owner { get; init; }

    /// <summary>Each resource's properties as Pulumi last read them from AWS, by URN. If null, use the resource's inputs instead.</summary>
    public IReadOnlyDictionary<string, JsonElement>? Outputs { get; init; }

    public IEnumerable<string> PendingDeletes =>
        Pending.Where(operation => operation.Kind == PendingOperation.Deleting).Select(operation => operation.Resource.Urn);

    /// <summary>The resources that a failed or interrupted update was creating. Each of them may or may not exist in AWS.</summary>
    public IEnumerable<GraphResource> PendingCreates =>
        Pending.Where(operation => operation.Kind == PendingOperation.Creating).Select(operation => operation.Resource)
            .Concat(RepairNote.ReadFrom(Graph)?.Creates ?? [])
            .Where(resource => resource.Custom)
            .DistinctBy(resource => resource.Urn);

    /// <summary>The imported resources that no refresh has read yet. Each of them may or may not exist in AWS.</summary>
    public IEnumerable<GraphResource> UnreadImports =>
        Graph.Current.Where(resource => resource.IsAdopted && Outputs?[resource.Urn].ValueKind != JsonValueKind.Object);

    /// <summary>
    /// The entries that are marked for deletion, although their resource is in use again. Release 1.4.0 left these behind when it adopted
    /// the old resource of a failed replacement.
    /// </summary>
    public IEnumerable<GraphResource> WronglySuperseded =>
        Graph.Resources.Where(old => old.IsSuperseded && Graph.Current.Any(each => each.Urn == old.Urn && each.Id == old.Id));

    /// <summary>Returns a resource with the values that the last refresh has found, or null when the stack lacks it.</summary>
    public GraphResource? RefreshedResource(string urn) =>
        Graph.ByUrn(urn) is { } known ? known with { Inputs = Outputs?[urn] ?? known.Inputs } : null;
}

internal sealed record PendingOperation(string Kind, GraphResource Resource)
{
    public const string Creating = "creating", Updating = "updating", Deleting = "deleting";
}
