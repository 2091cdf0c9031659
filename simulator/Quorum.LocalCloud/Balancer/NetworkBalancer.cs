using System.Net;
using System.Net.Sockets;
using Quorum.LocalCloud.Containers;
using Quorum.LocalCloud.Elasticsearch;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Network;
using Quorum.LocalCloud.Resources;

namespace Quorum.LocalCloud.Balancer;

/// <summary>
/// The network load balancer of one stack. It listens on its own address and forwards connections to the slots' instances. It detects
/// changes in target health as slowly as a real load balancer.
/// </summary>
internal sealed class NetworkBalancer(World world, Inventory inventory, Site site) : IAsyncDisposable
{
    /// <summary>The health of each target, by instance ID.</summary>
    private readonly Dictionary<string, TargetHealth> _targets = new(StringComparer.Ordinal);

    private InventoryBalancer? _runningConfig;
    private CancellationTokenSource _stop = new();
    private Task _runTask = Task.CompletedTask;

    /// <summary>Starts, updates or stops the load balancer to match the inventory. The caller must hold the simulator's lock.</summary>
    public void Reconcile()
    {
        if (site.Balancer?.HasSameConfigAs(_runningConfig) ?? _runningConfig is null) return;
        _stop.Cancel();
        _targets.Clear();
        (_runningConfig, _stop) = (site.Balancer, new CancellationTokenSource());
        if (_runningConfig is not { } balancer) return;
        var (previousRun, stop, address) = (_runTask, _stop.Token, inventory.BalancerAddressOf(site));
        _runTask = Task.Run(async () =>
        {
            await previousRun;
            await RunAsync(balancer, address, stop);
        });
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _runTask;
        _stop.Dispose();
    }

    private async Task RunAsync(InventoryBalancer balancer, string address, CancellationToken stop)
    {
        var network = world.Get<PrivateNetwork>();
        using var route = world.Options.Machine?.OpenBalancer(address, ChooseTarget) ?? network.Open(
            new(IPAddress.Parse(address), balancer.Port),
            async cancellation => await network.ConnectAsync(new(IPAddress.Parse(ChooseTarget()), balancer.TargetPort), cancellation));
        await RunHealthChecksAsync(balancer, stop);
    }

    /// <summary>Picks the target for a new connection. If no target is healthy, all targets are eligible ("fail open" in AWS).</summary>
    private string ChooseTarget() => world.Do(() =>
    {
        var targets = Targets().ToList();
        var eligible = targets.Exists(each => each.Health.IsHealthy)
            ? targets.FindAll(each => each.Health.GetsConnections(world.UtcNow))
            : targets;
        if (eligible.Count == 0) throw new SocketException((int)SocketError.HostDown);
        return eligible[Random.Shared.Next(eligible.Count)].Instance.Address;
    });

    private async Task RunHealthChecksAsync(InventoryBalancer balancer, CancellationToken stop)
    {
        try
        {
            while (true)
            {
                var targets = world.Do(() => Targets().ToList());
                var checkResults = await Task.WhenAll(targets.Select(each => IsReadyAsync(each.Instance, balancer, stop)));
                world.Do(() =>
                {
                    foreach (var ((_, health), isReady) in targets.Zip(checkResults)) health.Check(isReady, world.UtcNow);
                });
                await Task.Delay(TimeSpan.FromSeconds(balancer.CheckSeconds), world.Time, stop);
            }
        }
        catch (OperationCanceledException)
        {
            // The load balancer was stopped.
        }
    }

    private async Task<bool> IsReadyAsync(InventoryInstance target, InventoryBalancer balancer, CancellationToken stop)
    {
        // After a restart from saved state, the first health check can run before the task runtime exists.
        return world.Find<ContainerNetwork>() is { } containers
            ? await containers.AcceptsConnectionsAsync(
                new(IPAddress.Parse(target.Address), ContainerSpec.ReadinessPort(target.Address)), stop)
            : world.Find<SimulatedNodes>()?.IsReady(target.Address, balancer.CheckPort) == true;
    }

    private IEnumerable<(InventoryInstance Instance, TargetHealth Health)> Targets()
    {
        foreach (var slot in _runningConfig?.Slots ?? [])
        {
            if (inventory.InstanceOf(slot) is not { } instance) continue;
            if (!_targets.TryGetValue(instance.Id, out var health))
                _targets.Add(instance.Id, health = new TargetHealth(instance.LaunchedAt, _runningConfig!.Threshold));
            yield return (instance, health);
        }
    }
}
