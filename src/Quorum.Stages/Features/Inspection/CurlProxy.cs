using Quorum.Base.Clients.Access;
using Quorum.Base.Running;

namespace Quorum.Features.Inspection;

/// <summary>
/// A local proxy to the cluster, with a curl configuration file for using it. The file redirects 127.0.0.1:9200 to the proxy's actual port,
/// so the commands in the manual work with every access method.
/// </summary>
internal sealed class CurlProxy(string root, HttpMessageInvoker http, IReadOnlyList<Uri> nodes, int port) : IDisposable
{
    public const string DefaultAddress = "127.0.0.1:9200";

    private readonly LocalProxy _proxy = new(http, nodes, port);
    private string? _file;

    /// <summary>
    /// The path of the curl configuration file, relative to the repository root. Anyone who can read the file can use the proxy.
    /// </summary>
    public string OptionsFile => Path.GetRelativePath(root, _file!);

    public Uri Address => _proxy.Address;

    public int ForwardedCount => _proxy.Passed;

    private string OptionsText => $"""
        header = "{LocalProxy.TokenHeader}: {_proxy.Token}"
        header = "Host: {Address.Authority}"
        noproxy = "127.0.0.1"
        connect-to = "{DefaultAddress}:{Address.Authority}"

        """;

    /// <exception cref="Foundation.StageException">The port is taken.</exception>
    public static async Task<CurlProxy> StartAsync(
        CommandRun run, HttpMessageHandler clusterHandler, IReadOnlyList<Uri> nodes, int port)
    {
        var proxy = new CurlProxy(run.Settings.Root, new(clusterHandler), nodes, port);
        try
        {
            proxy._proxy.Start();
            proxy._file = await TempFiles.WriteSecretAsync(
                run.Settings, "connect.curl", proxy.OptionsText, run.Cancellation);
            return proxy;
        }
        catch
        {
            proxy.Dispose();
            throw;
        }
    }

    public Task RunAsync(CancellationToken cancellation) => _proxy.RunAsync(cancellation);

    public void Dispose()
    {
        if (_file is not null) File.Delete(_file);
        _proxy.Dispose();
        http.Dispose();
    }
}
