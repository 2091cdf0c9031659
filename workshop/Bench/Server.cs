using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Quorum.Foundation;

namespace Quorum.Bench;

/// <summary>A server process on a free loopback port, ended with this object.</summary>
internal sealed class Server : IAsyncDisposable
{
    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(60), Between = TimeSpan.FromMilliseconds(2);
    private readonly Process _process;

    private Server(Process process, string address, double startSeconds) =>
        (_process, Address, StartSeconds) = (process, address, startSeconds);

    public string Address { get; }

    /// <summary>From the start of the process to its first answer.</summary>
    public double StartSeconds { get; }

    /// <summary>What would be free without this process: a runtime's files, mapped by every program of its kind, are not counted.</summary>
    public double OwnMegabytes => File.ReadLines($"/proc/{_process.Id}/smaps_rollup")
        .Where(line => line.StartsWith("Private_", StringComparison.Ordinal))
        .Sum(line => double.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1]) * 1024 / 1e6);

    /// <param name="arguments">Given the port.</param>
    /// <param name="probe">Path that answers as soon as the server does.</param>
    public static async Task<Server> StartAsync(Shell shell, string file, Func<int, string[]> arguments, string probe)
    {
        var port = FreePort();
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var watch = Stopwatch.StartNew();
        var process = shell.Start(file, arguments(port));
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        while (watch.Elapsed < StartLimit && !process.HasExited)
        {
            try
            {
                using var answer = await http.GetAsync($"http://127.0.0.1:{port}{probe}");
                return new Server(process, $"http://127.0.0.1:{port}", watch.Elapsed.TotalSeconds);
            }
            catch (HttpRequestException)
            {
                await Task.Delay(Between);
            }
        }
        process.Kill(entireProcessTree: true);
        throw new StageException($"{file} did not respond within {StartLimit.TotalSeconds:0} s.", "");
    }

    public static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill(entireProcessTree: true);
        await _process.WaitForExitAsync();
        _process.Dispose();
    }
}
