using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Quorum.Testing;

/// <summary>
/// An external program, such as <c>pulumi</c> or <c>docker</c>, whose calls a test answers in C#. Unlike a shell script, it also runs
/// on Windows.
/// </summary>
internal sealed class StubProgram : IDisposable
{
    private static readonly string Extension = OperatingSystem.IsWindows() ? ".exe" : "";

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ConcurrentQueue<Exception> _failures = new();
    private readonly Action<StubCall> _respond;

    // Other users of the machine can connect to the port, but cannot read this token.
    private readonly string _token = $"{Guid.NewGuid()}";

    // Without this variable, an executable finds only a .NET that is installed for the whole machine.
    static StubProgram() => Environment.SetEnvironmentVariable(
        "DOTNET_ROOT", Path.GetFullPath("../../..", RuntimeEnvironment.GetRuntimeDirectory()));

    /// <param name="preferScript">Whether Linux gets the quicker script. The other stubs keep the executable tested there.</param>
    public StubProgram(string folder, string name, Action<StubCall> respond, bool preferScript = false)
    {
        _respond = respond;
        Executable = Path.Combine(folder, name + Extension);
        File.Copy(Path.Combine(AppContext.BaseDirectory, "Stub" + Extension), Executable);
        foreach (var file in (string[])["Stub.dll", "Stub.runtimeconfig.json"])
            File.Copy(Path.Combine(AppContext.BaseDirectory, file), Path.Combine(folder, file));

        // Overwriting the executable keeps its permissions.
        if (preferScript && OperatingSystem.IsLinux() && File.Exists(StubScript.Shell))
            File.WriteAllText(Executable, StubScript.Text.ReplaceLineEndings("\n"));

        _listener.Start();
        var port = ((IPEndPoint)_listener.LocalEndpoint).Port;
        File.WriteAllLines(Executable + StubMain.AddressSuffix, [$"{port}", _token]);
        InBackground(Accept);
    }

    public string Executable { get; }

    /// <exception cref="AggregateException">The test's handler has thrown an exception.</exception>
    public void Dispose()
    {
        _listener.Dispose();
        if (!_failures.IsEmpty) throw new AggregateException(_failures);
    }

    // Handlers may block, so they stay off the thread pool.
    private static void InBackground(ThreadStart work) => new Thread(work) { IsBackground = true }.Start();

    private void Accept()
    {
        try
        {
            while (true)
            {
                var client = _listener.AcceptTcpClient();
                InBackground(() => Respond(client));
            }
        }
        catch (Exception error) when (error is SocketException or InvalidOperationException)
        {
            // The test has disposed the program.
        }
    }

    private void Respond(TcpClient client)
    {
        try
        {
            client.NoDelay = true;
            var stub = new StubChannel(client.GetStream());
            if (stub.Read() != _token) return;

            var call = new StubCall(stub);
            _respond(call);
            call.Exit();
        }
        catch (Exception killed) when (killed is EndOfStreamException || killed.GetBaseException() is SocketException)
        {
            // The product has killed the process.
        }
        catch (Exception failure)
        {
            _failures.Enqueue(failure);
        }
        finally
        {
            client.Dispose();
        }
    }
}
