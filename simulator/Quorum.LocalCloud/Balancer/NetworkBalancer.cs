using System.Net;
using System.Net.Sockets;
using Quorum.LocalCloud.Containers;
using Quorum.LocalCloud.Elasticsearch;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Resources;

namespace Quorum.LocalCloud.Balancer;

/// <summary>
/// The network load balancer of the applied graph, on an address of its own: passes connections on to the slots' instances, and is as slow
/// as the real one to notice what became of them.
/// </summary>
internal sealed class NetworkBalancer(World world, Inventory inventory) : IAsyncDisposable
{
    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(3);

    /// <summary>By instance id.</summary>
    private readonly Dictionary<string, TargetHealth> _targets = new(StringComparer.Ordinal);

    private InventoryBalancer? _running;
    private CancellationTokenSource _stop = new();
    private Task _work = Task.CompletedTask;

    /// <summary>Starts, changes or ends it as the inventory says. Under the world's lock.</summary>
    public void Arrange()
    {
        if (inventory.Balancer?.DoesTheSameAs(_running) ?? _running is null) return;
        _stop.Cancel();
        _targets.Clear();
        (_running, _stop) = (inventory.Balancer, new CancellationTokenSource());
        if (_running is not { } balancer) return;
        var (before, stop) = (_work, _stop.Token);
        _work = Task.Run(async () =>
        {
            await before;
            await Task.WhenAll(ListenAsync(balancer, stop), CheckAsync(balancer, stop));
        });
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _work;
        _stop.Dispose();
    }

    private async Task ListenAsync(InventoryBalancer balancer, CancellationToken stop)
    {
        using var listener = new TcpListener(IPAddress.Parse(inventory.BalancerAddress), balancer.Port);
        try
        {
            listener.Start();
            while (true) _ = PassOnAsync(await listener.AcceptTcpClientAsync(stop), balancer, stop);
        }
        catch (OperationCanceledException)
        {
            // The end of this balancer.
        }
        catch (SocketException failed)
        {
            world.Log.Write($"load balancer on {inventory.BalancerAddress}:{balancer.Port}: {failed.Message}");
        }
    }

    private async Task PassOnAsync(TcpClient client, InventoryBalancer balancer, CancellationToken stop)
    {
        using var _ = client;
        try
        {
            using var target = await ConnectAsync(Choose(), balancer.TargetPort, stop);
            var (here, there) = (client.GetStream(), target.GetStream());
            await Task.WhenAll(PumpAsync(here, there, target), PumpAsync(there, here, client));
        }
        catch (Exception broken) when (broken is SocketException or IOException or OperationCanceledException)
        {
            // The client sees a reset, as when the target itself refuses it.
            client.LingerState = new LingerOption(true, 0);
        }

        async Task PumpAsync(NetworkStream from, NetworkStream to, TcpClient receiver)
        {
            await from.CopyToAsync(to, stop);
            receiver.Client.Shutdown(SocketShutdown.Send);
        }
    }

    /// <summary>One of the targets that get connections. When none is healthy, all do: AWS calls that "fail open".</summary>
    private string Choose() => world.Do(() =>
    {
        var targets = Targets().ToList();
        var open = targets.Exists(each => each.Health.IsHealthy)
            ? targets.FindAll(each => each.Health.GetsConnections(world.UtcNow))
            : targets;
        if (open.Count == 0) throw new SocketException((int)SocketError.HostDown);
        return open[Random.Shared.Next(open.Count)].Instance.Address;
    });

    private async Task CheckAsync(InventoryBalancer balancer, CancellationToken stop)
    {
        try
        {
            while (true)
            {
                var targets = world.Do(() => Targets().ToList());
                var answers = await Task.WhenAll(targets.Select(each => IsReadyAsync(each.Instance, balancer, stop)));
                world.Do(() =>
                {
                    foreach (var ((_, health), answered) in targets.Zip(answers)) health.Check(answered, world.UtcNow);
                });
                await Task.Delay(TimeSpan.FromSeconds(balancer.CheckSeconds), stop);
            }
        }
        catch (OperationCanceledException)
        {
            // The end of this balancer.
        }
    }

    private async Task<bool> IsReadyAsync(InventoryInstance target, InventoryBalancer balancer, CancellationToken stop)
    {
        // With kept state the first check may come before there is any runtime.
        if (world.Find<ContainerRuntime>() is null) return world.Find<SimulatedNodes>()?.IsReady(target.Slot, balancer.CheckPort) == true;
        try
        {
            using var answered = await ConnectAsync(target.Address, ContainerSpec.ReadinessPort(target.Address), stop);
            return true;
        }
        catch (Exception refused) when (refused is SocketException or OperationCanceledException && !stop.IsCancellationRequested)
        {
            return false;
        }
    }

    private IEnumerable<(InventoryInstance Instance, TargetHealth Health)> Targets()
    {
        foreach (var slot in _running?.Slots ?? [])
        {
            if (inventory.InstanceOf(slot) is not { } instance) continue;
            if (!_targets.TryGetValue(instance.Id, out var health))
                _targets.Add(instance.Id, health = new TargetHealth(instance.LaunchedAt, _running!.Threshold));
            yield return (instance, health);
        }
    }

    private static async Task<TcpClient> ConnectAsync(string address, int port, CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(ConnectLimit);
        var client = new TcpClient();
        try
        {
            await client.ConnectAsync(address, port, limit.Token);
            return client;
        }
        catch
        {
            client.Dispose();
            throw;
        }
    }
}
