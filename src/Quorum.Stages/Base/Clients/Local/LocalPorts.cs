using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Local;

/// <summary>Chooses a free port for the embedded AWS, without connecting to ports that other programs use.</summary>
internal sealed class LocalPorts(QuorumSettings settings)
{
    private const int MaxPortsToTry = 20;

    // The file has two lines: the configured port, and the port that was used instead.
    private string SavedPortFile => Path.Combine(settings.LocalFolder, "port");

    /// <summary>
    /// The port to try first for the embedded AWS. This is the <c>LocalPort</c> setting, unless an earlier run found that port busy and
    /// saved a substitute for it.
    /// </summary>
    public int PreferredPort => ReadSavedPort() ?? settings.LocalPort;

    /// <summary>Returns the remembered port if it is free, or else the first free one from <c>LocalPort</c>.</summary>
    /// <exception cref="StageException">No port in the range is free.</exception>
    public int FirstFree()
    {
        var last = Math.Min(settings.LocalPort + MaxPortsToTry - 1, Limits.MaxPort);
        var range = Enumerable.Range(settings.LocalPort, last - settings.LocalPort + 1);
        foreach (var port in range.Prepend(PreferredPort))
        {
            if (LocalMachine.Current.IsPortFree(port)) return port;
        }

        var suggested = last < Limits.MaxPort ? last + 1 : settings.LocalPort - MaxPortsToTry;
        throw new StageException(
            $"LocalPort = {settings.LocalPort}: no port from {settings.LocalPort} to {last} is free on 127.0.0.1.",
            Advice.Rerun.With("--local-port", suggested));
    }

    public void Remember(int port)
    {
        if (port != PreferredPort) File.WriteAllText(SavedPortFile, $"{settings.LocalPort}\n{port}\n");
    }

    public static bool IsFree(int port)
    {
        try
        {
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
        }
        catch (SocketException)
        {
            return false;
        }

        if (OperatingSystem.IsLinux()) return true;

        // On macOS and Windows, a successful bind to 127.0.0.1 does not prove that the port is free. Another program may be listening on
        // 0.0.0.0, and the embedded AWS would take over that program's local connections.
        var listeners = IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners();
        return listeners.All(listener => listener.Port != port);
    }

    private int? ReadSavedPort()
    {
        if (!File.Exists(SavedPortFile)) return null;

        var lines = File.ReadAllLines(SavedPortFile);
        if (lines is not [var configured, var substitutePort]) return null;
        if (configured != $"{settings.LocalPort}") return null;

        return ushort.TryParse(substitutePort, out var port) && port > 0 ? port : null;
    }
}
