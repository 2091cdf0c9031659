using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Quorum.LocalCloud.Ecs;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Logs;
using Quorum.LocalCloud.Network;
using Quorum.LocalCloud.Oci;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Kibana;

/// <summary>
/// Simulates the Kibana task when no Docker engine has the Kibana image. Like the real Kibana, the task is healthy as long as the nodes
/// accept its token and run a compatible version.
/// </summary>
internal sealed class SimulatedKibana(World world) : IFargateRuntime, IAsyncDisposable
{
    private const int MinKeyLength = 32, ExitBadConfiguration = 78, ExitFatalError = 1;

    /// <summary>
    /// The number of consecutive failed checks that mark the task unhealthy. The first limit applies during startup, and the second applies
    /// once the task has been healthy.
    /// </summary>
    private const int StartRetries = 10, UnhealthyThreshold = 30;

    private static readonly TimeSpan StartupPollInterval = TimeSpan.FromMilliseconds(100), PollInterval = TimeSpan.FromSeconds(1);
    private static readonly string[] EncryptionKeyNames = ["QUORUM_SESSION_KEY", "QUORUM_REPORTING_KEY", "QUORUM_SAVED_OBJECTS_KEY"];

    private readonly Dictionary<string, (CancellationTokenSource Stop, Task Work)> _tasks = [];
    private bool _isClosing;

    public static void Map(World world) => world.Set<IFargateRuntime>(new SimulatedKibana(world));

    public bool Takes(TaskLaunch launch) => launch.FargatePort is not null
        && (launch.ImageConfig.Labels.ContainsKey(RegistryImages.PackedLabel) || world.Find<Containers.ContainerRuntime>() is null);

    public void Start(TaskLaunch launch, ITaskEvents events)
    {
        if (_isClosing) return;
        var stop = new CancellationTokenSource();
        _tasks[launch.TaskArn] = (stop, Task.Run(async () =>
        {
            var exitCode = await RunAsync(launch, events, stop.Token);
            world.Do(() =>
            {
                _tasks.Remove(launch.TaskArn);
                if (!_isClosing) events.Exited(launch.TaskArn, exitCode, null);
            });
        }));
    }

    public void Stop(string taskArn, TimeSpan stopTimeout) => Kill(taskArn);

    public void Kill(string taskArn) => _ = _tasks.GetValueOrDefault(taskArn).Stop?.CancelAsync();

    public async ValueTask DisposeAsync()
    {
        var running = world.Do(() =>
        {
            _isClosing = true;
            return _tasks.Values.ToList();
        });
        foreach (var (stop, _) in running) await stop.CancelAsync();
        await Task.WhenAll(running.Select(task => task.Work));
    }

    /// <returns>The exit code.</returns>
    private async Task<int> RunAsync(TaskLaunch launch, ITaskEvents events, CancellationToken stop)
    {
        world.Do(() => events.Running(launch.TaskArn));
        var customKeyNames = launch.Secrets.Keys.Where(name => name.EndsWith(".encryptionKey", StringComparison.Ordinal));
        string[] keys = [.. EncryptionKeyNames, .. customKeyNames];
        if (Array.Find(keys, key => launch.Secrets.GetValueOrDefault(key, "").Length < MinKeyLength) is { } shortKeyName)
        {
            Log(launch, $"FATAL {shortKeyName} must have at least {MinKeyLength} characters");
            return ExitBadConfiguration;
        }
        try
        {
            using var client = new KibanaNodes(world, launch);
            Log(launch, $"Kibana {client.Version} is starting (simulated)");
            await ServeWhileAsync(launch, new KibanaPage(client), () => MonitorHealthAsync(launch, events, client, stop));
            Log(launch, $"Kibana {client.Version} has stopped");
            return 0;
        }
        catch (Exception failure)
        {
            // Exit on any error. If the task kept running without listening on its port, callers would keep waiting for it.
            Log(launch, $"FATAL {failure.Message}");
            return ExitFatalError;
        }
    }

    private async Task ServeWhileAsync(TaskLaunch launch, KibanaPage page, Func<Task> work)
    {
        if (world.Options.Machine is { } machine)
        {
            using var listener = machine.OpenNode(launch.Address, certificates: [], page.ServeAsync);
            await work().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return;
        }

        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        await using var app = builder.Build();
        app.RefuseWebPages();
        app.Run(page.ServeAsync);
        await app.StartAsync(CancellationToken.None);
        var port = new Uri(app.Urls.First()).Port;
        using var route = world.Get<PrivateNetwork>().Open(
            new(IPAddress.Parse(launch.Address), launch.FargatePort!.Value), dial => PrivateNetwork.DialLoopbackAsync(port, dial));
        await work().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await app.StopAsync(CancellationToken.None);
    }

    private async Task MonitorHealthAsync(TaskLaunch launch, ITaskEvents events, KibanaNodes client, CancellationToken stop)
    {
        var (lastProblem, failures, wasHealthy) = ("", 0, false);
        while (true)
        {
            var problem = await client.FindProblemAsync(stop);
            if (problem != lastProblem) Log(launch, problem is null ? $"Kibana {client.Version} is now available" : $"ERROR {problem}");
            (lastProblem, failures, wasHealthy) = (problem, problem is null ? 0 : failures + 1, wasHealthy || problem is null);
            var retries = wasHealthy ? UnhealthyThreshold : StartRetries;
            if (failures == 0 || failures >= retries) world.Do(() => events.Health(launch.TaskArn, failures == 0));
            await Task.Delay(wasHealthy ? PollInterval : StartupPollInterval, world.Time, stop);
        }
    }

    private void Log(TaskLaunch launch, string text) => world.Do(() =>
    {
        if (launch.Log is { } log) world.Get<LogStore>().Append(log.Group, log.Stream, [(world.UtcNow.ToUnixTimeMilliseconds(), text)]);
    });
}
