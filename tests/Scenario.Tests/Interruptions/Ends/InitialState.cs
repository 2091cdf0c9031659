using Quorum.LocalCloud.Resources;
using Quorum.LocalCloud.Ssm;

namespace Quorum.Scenarios.Interruptions.Ends;

/// <summary>
/// The state before the command. New secrets and ids differ from run to run, so the tests compare only whether each has changed.
/// </summary>
/// <param name="Ids">The ids of instances, nodes, certificates and snapshots.</param>
internal sealed record InitialState(IReadOnlyDictionary<string, string> Parameters, IReadOnlySet<string> Ids)
{
    public static async Task<InitialState> ReadAsync(Lab lab)
    {
        var parameters = ParametersOf(lab);
        var instances = lab.World.Get<Inventory>().Instances.Select(instance => instance.Id);
        using var nodes = new Nodes(lab, parameters);
        return new(parameters, instances.Concat(await ClusterFacts.IdsAsync(nodes)).ToHashSet());
    }

    public static Dictionary<string, string> ParametersOf(Lab lab)
    {
        var store = lab.World.Get<ParameterStore>();
        return store.All.ToDictionary(parameter => parameter.Name, store.Plain);
    }

    public string NewOrUnchanged(string id) => Ids.Contains(id) ? "as before" : "new";
}
