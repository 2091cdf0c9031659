using System.Collections;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;

namespace Quorum.Testing;

/// <summary>The process that the product starts. It sends its call to the test, and then does what the test requests.</summary>
internal static class StubMain
{
    /// <summary>The suffix of the file beside the executable that has the test's port and token.</summary>
    public const string AddressSuffix = ".address";

    private static int Main(string[] arguments)
    {
        var address = File.ReadAllLines(Environment.ProcessPath + AddressSuffix);
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        socket.Connect(IPAddress.Loopback, int.Parse(address[0]));
        using var stream = new NetworkStream(socket);

        var channel = new StubChannel(stream);
        channel.Write([address[1], Environment.CurrentDirectory, $"{arguments.Length}", .. arguments]);
        foreach (DictionaryEntry variable in Environment.GetEnvironmentVariables()) channel.Write($"{variable.Key}={variable.Value}");
        channel.Write("");
        return Serve(channel);
    }

    private static int Serve(StubChannel channel)
    {
        var interrupts = 0;
        PosixSignalRegistration? handler = null;
        while (true)
        {
            var request = channel.Read();
            channel.Read(); // Only the script needs the size of the argument.
            var argument = channel.Read();
            switch (request)
            {
                case StubRequest.Print:
                    Console.OpenStandardOutput().Write(Encoding.UTF8.GetBytes(argument));
                    break;
                case StubRequest.PrintError:
                    Console.OpenStandardError().Write(Encoding.UTF8.GetBytes(argument));
                    break;
                case StubRequest.ReadInput:
                    SendInput(channel);
                    break;
                case StubRequest.CountInterrupts:
                    handler ??= PosixSignalRegistration.Create(PosixSignal.SIGINT, CountInterrupt);
                    channel.Write($"{Volatile.Read(ref interrupts)}");
                    break;
                case StubRequest.Exit:
                    handler?.Dispose();
                    return int.Parse(argument);
            }
        }

        void CountInterrupt(PosixSignalContext signal)
        {
            signal.Cancel = true;
            Interlocked.Increment(ref interrupts);
        }
    }

    private static void SendInput(StubChannel channel)
    {
        using var input = new MemoryStream();
        Console.OpenStandardInput().CopyTo(input);
        channel.Write(Convert.ToBase64String(input.ToArray()));
    }
}
