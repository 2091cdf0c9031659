using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Hosting;

namespace Quorum.Testing.Machine;

/// <summary>The web server of the embedded AWS, without a socket. It installs no Ctrl+C handler.</summary>
internal sealed class MemoryServer(int port) : IServer, IHostLifetime
{
    public IFeatureCollection Features { get; } = new FeatureCollection
    {
        [typeof(IServerAddressesFeature)] = new ServerAddressesFeature { Addresses = { $"http://127.0.0.1:{port}" } },
    };

    /// <summary>The request handler, or null while the server is not running.</summary>
    public Func<IFeatureCollection, Task>? Serve { get; private set; }

    public Task StartAsync<TContext>(IHttpApplication<TContext> application, CancellationToken cancellationToken)
        where TContext : notnull
    {
        Serve = async features =>
        {
            var context = application.CreateContext(features);
            await application.ProcessRequestAsync(context);
            application.DisposeContext(context, exception: null);
        };
        return Task.CompletedTask;
    }

    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken)
    {
        Dispose();
        return Task.CompletedTask;
    }

    public void Dispose() => Serve = null;
}
