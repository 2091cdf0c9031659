using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Resources;

namespace Quorum.LocalCloud.Balancer;

/// <summary>The load balancers of the account, one for each site.</summary>
internal sealed class NetworkBalancers(World world, Inventory inventory) : IAsyncDisposable
{
    private readonly List<NetworkBalancer> _all = [];

    /// <summary>Starts, changes or ends each as the inventory says. Under the world's lock.</summary>
    public void Arrange()
    {
        foreach (var site in inventory.Sites.Skip(_all.Count)) _all.Add(new(world, inventory, site));
        foreach (var balancer in _all) balancer.Arrange();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var balancer in _all) await balancer.DisposeAsync();
    }
}
