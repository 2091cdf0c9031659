using Quorum.Foundation;

namespace Quorum.Base.Stack.Graph;

/// <summary>Decides what Destroy keeps: data volumes, the snapshot bucket and keys, unless a person named each of them.</summary>
/// <param name="Kept">URNs that stay, with their components and dependencies.</param>
/// <param name="Deleted">URNs to delete.</param>
internal sealed record DestroyPlan(IReadOnlyList<string> Kept, IReadOnlyList<string> Deleted)
{
    /// <summary>GitHub's provider too: there is one in an account, and another cluster's workflows may log in by it.</summary>
    internal static readonly string[] KeptTypes = [AwsTypes.Volume, AwsTypes.Bucket, AwsTypes.Key, AwsTypes.GitHubProvider];

    /// <summary>No volume of a master-eligible slot is left: the next cluster of this name is a new one.</summary>
    public bool EndsTheCluster { get; private init; }

    /// <summary>Logical names of what stays in the account, without components, which exist only in the plan.</summary>
    public IReadOnlyList<string> KeptNames =>
        [
            .. Kept.Where(urn => urn.Split("::")[^2].Split('$')[^1].StartsWith("aws:", StringComparison.Ordinal))
                .Select(urn => urn[(urn.LastIndexOf("::", StringComparison.Ordinal) + 2)..]),
        ];

    /// <param name="named">Logical names or URNs of resources to delete that are kept otherwise.</param>
    /// <exception cref="InputException">
    /// A name is unknown, or names something that is deleted anyway: the person expects something else than would happen. Or so few volumes
    /// of master-eligible slots would stay that their cluster could never elect a master again.
    /// </exception>
    public static DestroyPlan Of(ResourceGraph graph, IReadOnlyCollection<string> named)
    {
        var precious = graph.Resources.Where(resource => resource.Custom && KeptTypes.Contains(resource.Type)).ToArray();
        var unknown = named.Where(name => !precious.Any(resource => Means(name, resource))).ToArray();
        if (unknown.Length > 0)
            throw new InputException([
                .. unknown.Select(name => new InputProblem(
                    "DeleteData",
                    name,
                    $"expected one of {string.Join(", ", precious.Select(resource => resource.Name))}")),
            ]);

        var masters = MastersOf(graph);
        var present = Array.FindAll(precious, resource => masters.Contains(resource.Name));
        var left = Array.FindAll(present, resource => !named.Any(name => Means(name, resource)));
        if (left.Length < present.Length && left.Length > 0 && left.Length <= masters.Length / 2)
            throw new InputException([
                new InputProblem(
                    "DeleteData",
                    string.Join('+', named),
                    "the data that you keep would be unusable in a later deployment. With only "
                        + $"{string.Join(" and ", left.Select(resource => resource.Name))} left, "
                        + "the cluster could never elect a master again. "
                        + $"Keep more than half of the master nodes' volumes ({string.Join(", ", masters)}), "
                        + "or delete them all if you no longer need the cluster"),
            ]);

        var kept = new HashSet<string>();
        var waiting = new Queue<GraphResource>(precious.Where(resource => !named.Any(name => Means(name, resource))));
        while (waiting.TryDequeue(out var resource))
        {
            if (!kept.Add(resource.Urn)) continue;
            foreach (var urn in resource.Dependencies.Append(resource.Parent))
                if (urn is not null && graph.ByUrn(urn) is { } other) waiting.Enqueue(other);
            // A kept bucket also keeps its policy, encryption and public access block.
            if (resource.Type == AwsTypes.Bucket)
                foreach (var part in graph.Resources.Where(part =>
                        part.Type.StartsWith("aws:s3/", StringComparison.Ordinal) && part.Dependencies.Contains(resource.Urn)))
                    waiting.Enqueue(part);
        }

        var deleted = graph.Resources.Where(resource => resource.Custom && !kept.Contains(resource.Urn)).Select(resource => resource.Urn);
        return new([.. kept.Order(StringComparer.Ordinal)], [.. deleted]) { EndsTheCluster = left.Length == 0 };
    }

    /// <summary>Returns the volumes of the master-eligible slots. Without outputs, any volume may be one.</summary>
    private static string[] MastersOf(ResourceGraph graph) => StackSlots.SavedOutputs(graph) is { } told
        ? [.. told.Slots.Where(slot => slot.Seed).Select(slot => DriftGuard.VolumeOf(slot.Name))]
        : [.. graph.OfType(AwsTypes.Volume).Select(volume => volume.Name)];

    internal static bool Means(string name, GraphResource resource) => name == resource.Name || name == resource.Urn;
}
