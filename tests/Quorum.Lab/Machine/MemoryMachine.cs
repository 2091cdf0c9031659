using System.Net;
using System.Net.Sockets;
using Quorum.Base.Clients.Local;
using Quorum.Foundation;
using Quorum.LocalCloud;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Host;
using Quorum.LocalCloud.Ssm;

namespace Quorum.Testing.Machine;

/// <summary>
/// Runs each embedded AWS in the test process. While a lab is open, this class controls the process's clock, network and thread pool.
/// </summary>
internal sealed class MemoryMachine : LocalMachine
{
    private static readonly MemoryMachine Instance = new();

    private readonly Dictionary<string, LocalCloudHost> _hosts = [];
    private readonly MemoryNetwork _network;

    /// <summary>Reserves the port without listening, so that no other program receives a call that escapes the in-memory network.</summary>
    private readonly Socket _portReservation = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    private int _openLabCount;

    private MemoryMachine()
    {
        _portReservation.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _network = new(Clock);
    }

    public VirtualClock Clock { get; } = new();

    public NetworkConditions Conditions => _network.Conditions;

    public int Port => ((IPEndPoint)_portReservation.LocalEndPoint!).Port;

    public override bool HasStaleReads => _hosts.Values.Any(host => host.World.Get<ParameterStore>().Stale is not null);

    public static async Task<MemoryMachine> EnterAsync()
    {
        if (++Instance._openLabCount > 1) return Instance;

        Current = Instance;
        SystemClock.IsBarred = true;
        Instance._network.Install();
        Instance.Reset(VirtualClock.StartTime);
        await Instance.Clock.StartAsync();
        return Instance;
    }

    public void Leave()
    {
        if (--_openLabCount > 0) return;

        Clock.Stop();
        _network.Uninstall();
        SystemClock.IsBarred = false;
        Current = new();
    }

    /// <summary>Clears all timers and registered secrets, to simulate a new process.</summary>
    public void Reset(DateTimeOffset now)
    {
        if (_openLabCount > 1) throw new InvalidOperationException("Labs in memory share one clock, so a second one must begin empty.");

        Redaction.Shared.Forget();
        Clock.Reset(now);
    }

    public World WorldAt(string folder) => _hosts[folder].World;

    public override bool IsPortFree(int port) => _hosts.Values.All(host => host.World.Port != port);

    public override bool HasExited(int pid) => !_hosts.Values.Any(host => host.Ended.IsCompleted);

    public override async Task<bool> TryHostInProcessAsync(string folder, int port)
    {
        await StartAsync(folder, port);
        return true;
    }

    public async Task StartAsync(string folder, int port)
    {
        // The embedded AWS is not part of the runner that starts it, and must keep running if the runner is killed.
        Runner.Current = null;

        var options = new HostOptions(folder, port, "simulated", HostOptions.DefaultIdleTimeout, Background: false, Seed: 1);
        var host = _hosts[folder] = await LocalCloudHost.StartAsync(options with { Machine = _network }, Areas.All);
        _ = StopWhenAskedAsync();

        async Task StopWhenAskedAsync()
        {
            await host.Ended;
            await StopAsync(folder);
        }
    }

    public async Task StopAsync(string folder)
    {
        if (_hosts.TryGetValue(folder, out var host)) await host.DisposeAsync();
        _hosts.Remove(folder);
    }
}
