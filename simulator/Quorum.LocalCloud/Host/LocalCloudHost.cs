using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Network;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Host;

/// <summary>One running embedded AWS. The process has one; tests start as many as they like, each with its own folder and port 0.</summary>
internal sealed class LocalCloudHost : IAsyncDisposable
{
    private static readonly TimeSpan IdleCheckInterval = TimeSpan.FromSeconds(30), FolderCheckInterval = TimeSpan.FromSeconds(2);
    private readonly WebApplication _app;
    private readonly FileStream _folderLock;
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Callers _callers;
    private ITimer? _folderWatch;
    private bool _forget;
    private int _disposed;

    private LocalCloudHost(WebApplication app, World world, FileStream folderLock)
    {
        _app = app;
        World = world;
        _folderLock = folderLock;
        _callers = new Callers(world);
    }

    public World World { get; }

    public Uri Address => new($"http://127.0.0.1:{World.Port}/");

    /// <summary>Completes when a shutdown was asked for, the idle timeout passed or the folder is gone; the owner then disposes.</summary>
    public Task Ended => _ended.Task;

    /// <param name="areas">What each area adds; the process passes <see cref="Areas.All"/>.</param>
    /// <exception cref="HostStartException">The folder or port cannot be used, or the state is damaged.</exception>
    public static async Task<LocalCloudHost> StartAsync(HostOptions options, Action<WebApplication, World, AwsOperations> areas)
    {
        var folderLock = TakeFolder(options.Folder);
        World? world = null;
        WebApplication? app = null;
        try
        {
            // the empty builder: no configuration files of the current folder, no log providers, quick to start
            var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ContentRootPath = options.Folder });
            var network = new PrivateNetwork();
            builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
            {
                kestrel.Listen(IPAddress.Loopback, options.Port, port => port.Use(http => new SocksGateway(network, http).HandleAsync));
                kestrel.Limits.MaxRequestBodySize = null;
                kestrel.Limits.MinRequestBodyDataRate = null;
                kestrel.AddServerHeader = false;
                kestrel.AllowSynchronousIO = false;
            });
            builder.Services.AddRoutingCore();
            options.Machine?.AddServer(builder.Services, options.Port);
            app = builder.Build();
            world = new World(options, new HostLog(Path.Combine(options.Folder, "log.txt"))) { Port = options.Port };
            world.Hold();
            world.Set(network);
            var host = new LocalCloudHost(app, world, folderLock);
            world.Touch();
            var operations = new AwsOperations();
            app.RefuseWebPages();
            var callers = host._callers;
            callers.GuardOwnInterface(app);
            var aws = new AwsEndpoint(world, operations, callers);
            app.MapWhen(context => RestCall.ServiceOf(context.Request) is not null, rest => rest.Run(aws.HandleAsync));
            app.UseRouting();
            areas(app, world, operations);
            app.MapPost("/", aws.HandleAsync);
            Admin.Map(app, world, host.RequestEnd);
            await app.StartAsync();
            world.Port = new Uri(app.Urls.First()).Port;
            File.WriteAllText(Path.Combine(options.Folder, "pid"), $"{Environment.ProcessId}\n{world.Port}\n");
            world.Do(host.WatchIdle);
            world.Start();
            host._folderWatch = world.Time.CreateTimer(
                _ => host.WatchFolder(), null, FolderCheckInterval, FolderCheckInterval);
            world.Log.Write($"listening on {host.Address}, pid {Environment.ProcessId}");
            return host;
        }
        catch (Exception e)
        {
            if (app is not null) await app.DisposeAsync();
            world?.State.Forget();
            world?.Dispose();
            world?.Log.Dispose();
            folderLock.Dispose();
            if (
                e is IOException { InnerException: AddressInUseException }
                || e.GetBaseException() is SocketException { SocketErrorCode: SocketError.AddressAlreadyInUse })
            {
                throw new HostStartException(ExitCodes.PortTaken,
                    $"port {options.Port} on 127.0.0.1 is taken by another program; stop that program, or choose another port");
            }
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0) return;
        _folderWatch?.Dispose();
        await _app.StopAsync();
        if (_forget) World.State.Forget();
        World.State.Dispose();
        foreach (var part in World.Disposables()) await EndAsync(part);
        await _app.DisposeAsync();
        World.Dispose();
        World.Log.Write("ended");
        World.Log.Dispose();
        _folderLock.Dispose();
        // Whatever is at this path now belongs to another process.
        if (_callers.KeyIsGone()) return;
        File.Delete(Path.Combine(World.Folder, "pid"));
        if (!_forget) return;
        foreach (var name in new[] { "state", "volumes", "blobs", World.Buckets, Sns.Mailboxes.Folder })
        {
            var folder = Path.Combine(World.Folder, name);
            if (Directory.Exists(folder)) Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>A part that fails must not keep the others from ending, or the containers would run on.</summary>
    private async Task EndAsync(IAsyncDisposable part)
    {
        try
        {
            await part.DisposeAsync();
        }
        catch (Exception failure)
        {
            World.Log.Write($"{part.GetType().Name} failed to shut down: {failure}");
        }
    }

    private void RequestEnd(bool forget)
    {
        _forget |= forget;
        _ended.TrySetResult();
    }

    private void WatchFolder()
    {
        if (!_callers.KeyIsGone()) return;
        World.Log.Write("shutting down, because the state folder was moved or deleted");
        RequestEnd(forget: false);
    }

    private void WatchIdle()
    {
        if (World.SinceLastRequest >= World.Options.IdleTimeout)
        {
            World.Log.Write($"idle for {World.Options.IdleTimeout.TotalMinutes:0.#} minutes: shutting down");
            RequestEnd(forget: false);
            return;
        }
        var check = World.Options.IdleTimeout < IdleCheckInterval ? World.Options.IdleTimeout : IdleCheckInterval;
        World.Queue.After(check, WatchIdle);
    }

    /// <summary>
    /// Two processes on one folder would overwrite each other's state. Other users of this machine have no business in it: it holds keys,
    /// passwords and documents. Containers do not need the way through it, because the engine mounts their folders.
    /// </summary>
    private static FileStream TakeFolder(string folder)
    {
        try
        {
            Directory.CreateDirectory(folder);
            if (!OperatingSystem.IsWindows())
                File.SetUnixFileMode(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Unusable($"cannot be created or restricted to the current user ({e.Message}); choose another folder");
        }
        try
        {
            return new FileStream(Path.Combine(folder, "lock"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (UnauthorizedAccessException e)
        {
            throw Unusable($"cannot be written ({e.Message}); choose another folder");
        }
        catch (IOException)
        {
            var pid = Path.Combine(folder, "pid");
            var who = File.Exists(pid) ? $" (pid {File.ReadLines(pid).FirstOrDefault()})" : "";
            throw Unusable($"is used by another embedded AWS{who}; stop that process first");
        }
        HostStartException Unusable(string why) => new(ExitCodes.FolderUnusable, $"the folder {folder} {why}");
    }
}
