using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Resources;

namespace Quorum.LocalCloud.Balancer;

/// <summary>The account's network load balancers, one for each stack.</summary>
internal sealed class NetworkBalancers(World world, Inventory inventory) : IAsyncDisposable
{
    private readonly List<NetworkBalancer> _all = [];

    /// <summary>Starts, updates or stops each load balancer to match the inventory. The caller must hold the simulator's lock.</summary>
    public void Reconcile()
    {
        foreach (var site in inventory.Sites.Skip(_all.Count)) _all.Add(new(world, inventory, site));
        foreach (var balancer in _all) balancer.Reconcile();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var balancer in _all) await balancer.DisposeAsync();
    }
}
