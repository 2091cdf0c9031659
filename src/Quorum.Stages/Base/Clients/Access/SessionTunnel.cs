using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Access;

/// <summary>Session Manager or its plugin did not open a tunnel. Nothing was sent to the cluster.</summary>
internal sealed class NoTunnelException(string why) : IOException(why);

/// <summary>One session: a port on 127.0.0.1 that AWS's session-manager-plugin forwards to one host.</summary>
internal sealed partial class SessionTunnel
{
    /// <summary>
    /// How long to let the plugin exit by itself after its session is terminated, so that it can remove its temporary files.
    /// </summary>
    private static readonly TimeSpan ExitGracePeriod = TimeSpan.FromMilliseconds(500);

    private readonly TaskCompletionSource<int> _port = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Process _plugin;
    private readonly Task _exited;
    private readonly Lazy<Task> _ended;

    /// <summary>A reference count: the number of open connections, plus one until <see cref="Retire"/> is called.</summary>
    private int _referenceCount = 1;

    /// <param name="terminate">Terminates the session in Session Manager.</param>
    public SessionTunnel(Process plugin, Func<Task> terminate)
    {
        (_plugin, ProcessId) = (plugin, plugin.Id);
        _exited = ListenAsync();
        _ended = new(() => EndAsync(terminate));
    }

    public int ProcessId { get; }

    /// <summary>Completes when the port accepts connections, or fails with a <see cref="NoTunnelException"/>.</summary>
    public Task Opened => _port.Task;

    public bool HasExited => _exited.IsCompleted;

    public bool HasEnded => _ended is { IsValueCreated: true, Value.IsCompleted: true };

    /// <summary>
    /// True if the last connection received no data, so the tunnel may be broken. The node may be down, the bastion may be gone, or the
    /// host may have a new IP address, which the SSM agent resolves only once per session.
    /// </summary>
    public bool MayBeBroken { get; private set; }

    /// <returns>Null when the plugin no longer listens.</returns>
    public async Task<Stream?> ConnectAsync(CancellationToken cancellation)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        Interlocked.Increment(ref _referenceCount);
        try
        {
            await socket.ConnectAsync(IPAddress.Loopback, await _port.Task, cancellation);
            return new Connection(socket, this);
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
        {
            socket.Dispose();
            Release();
            cancellation.ThrowIfCancellationRequested();
            return null;
        }
    }

    /// <summary>Ends the session after its last connection, so that no request is cut off.</summary>
    public void Retire() => Release();

    public Task EndAsync() => _ended.Value;

    private void Release()
    {
        if (Interlocked.Decrement(ref _referenceCount) == 0) _ = EndAsync();
    }

    private async Task EndAsync(Func<Task> terminate)
    {
        await terminate();
        await _exited.WaitAsync(ExitGracePeriod).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!_plugin.HasExited) _plugin.Kill(entireProcessTree: true);
        await _exited;
        _plugin.Dispose();
    }

    // Read all of the plugin's output, because the plugin would block on a full pipe.
    private async Task ListenAsync()
    {
        var errors = _plugin.StandardError.ReadToEndAsync();
        var last = "";
        while (await _plugin.StandardOutput.ReadLineAsync() is { } line)
        {
            if (line.Trim().Length > 0) last = line.Trim();
            if (PortLine.Match(line) is { Success: true } portMatch)
                _port.TrySetResult(int.Parse(portMatch.Groups[1].Value, CultureInfo.InvariantCulture));
        }
        await _plugin.WaitForExitAsync();
        var output = (await errors).Trim() is { Length: > 0 } error ? error : last;
        _port.TrySetException(new NoTunnelException(
            $"{SessionPlugin.Name} exited with code {_plugin.ExitCode} before its port was open: {Redaction.Shared.Apply(output)}"));
    }

    [GeneratedRegex("^Port ([0-9]{1,5}) opened")]
    private static partial Regex PortLine { get; }

    /// <summary>
    /// A connection through the tunnel. The plugin accepts every connection, so only the first byte of a response proves that the host was
    /// reached.
    /// </summary>
    private sealed class Connection(Socket socket, SessionTunnel tunnel) : NetworkStream(socket, ownsSocket: true)
    {
        private bool _hasReceivedData, _closed;

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            var read = await base.ReadAsync(buffer, cancellationToken);
            if (_hasReceivedData || buffer.IsEmpty) return read;
            if (read == 0)
                throw new IOException("the host refused the connection, or the bastion cannot reach the host or resolve its name");
            (_hasReceivedData, tunnel.MayBeBroken) = (true, false);
            return read;
        }

        protected override void Dispose(bool disposing)
        {
            base.Dispose(disposing);
            if (!disposing || Interlocked.Exchange(ref _closed, true)) return;
            if (!_hasReceivedData) tunnel.MayBeBroken = true;
            tunnel.Release();
        }
    }
}
