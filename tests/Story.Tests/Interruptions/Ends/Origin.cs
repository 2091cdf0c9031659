using Quorum.LocalCloud.Resources;
using Quorum.LocalCloud.Ssm;

namespace Quorum.Stories.Interruptions.Ends;

/// <summary>
/// What was there before the command. New secrets and ids differ from run to run, so the facts say only whether one is
/// as before.
/// </summary>
/// <param name="Ids">Of instances, nodes, certificates and snapshots.</param>
internal sealed record Origin(IReadOnlyDictionary<string, string> Parameters, IReadOnlySet<string> Ids)
{
    public static async Task<Origin> ReadAsync(Checkout checkout)
    {
        var parameters = ParametersOf(checkout);
        var instances = checkout.World.Get<Inventory>().Instances.Select(instance => instance.Id);
        using var nodes = new Nodes(checkout, parameters);
        return new(parameters, instances.Concat(await ClusterFacts.IdsAsync(nodes)).ToHashSet());
    }

    public static Dictionary<string, string> ParametersOf(Checkout checkout)
    {
        var store = checkout.World.Get<ParameterStore>();
        return store.All.ToDictionary(parameter => parameter.Name, store.Plain);
    }

    public string Age(string id) => Ids.Contains(id) ? "as before" : "new";
}
