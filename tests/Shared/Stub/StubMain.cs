using System.Collections;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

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

        var toTest = new BinaryWriter(new BufferedStream(stream));
        toTest.Write(address[1]);
        SendCall(toTest, arguments);
        return Serve(new(stream), toTest);
    }

    private static void SendCall(BinaryWriter toTest, string[] arguments)
    {
        toTest.Write(Environment.CurrentDirectory);
        toTest.Write(arguments.Length);
        foreach (var argument in arguments) toTest.Write(argument);

        var variables = Environment.GetEnvironmentVariables();
        toTest.Write(variables.Count);
        foreach (DictionaryEntry variable in variables)
        {
            toTest.Write($"{variable.Key}");
            toTest.Write($"{variable.Value}");
        }
        toTest.Flush();
    }

    private static int Serve(BinaryReader fromTest, BinaryWriter toTest)
    {
        var interrupts = 0;
        PosixSignalRegistration? handler = null;
        while (true)
        {
            switch ((StubRequest)fromTest.ReadByte())
            {
                case StubRequest.Print:
                    Console.OpenStandardOutput().Write(fromTest.ReadBytes(fromTest.ReadInt32()));
                    break;
                case StubRequest.PrintError:
                    Console.OpenStandardError().Write(fromTest.ReadBytes(fromTest.ReadInt32()));
                    break;
                case StubRequest.ReadInput:
                    SendInput(toTest);
                    break;
                case StubRequest.CountInterrupts:
                    handler ??= PosixSignalRegistration.Create(PosixSignal.SIGINT, Count);
                    toTest.Write(Volatile.Read(ref interrupts));
                    break;
                case StubRequest.Exit:
                    handler?.Dispose();
                    return fromTest.ReadInt32();
            }
            toTest.Flush();
        }

        void Count(PosixSignalContext signal)
        {
            signal.Cancel = true;
            Interlocked.Increment(ref interrupts);
        }
    }

    private static void SendInput(BinaryWriter toTest)
    {
        using var input = new MemoryStream();
        Console.OpenStandardInput().CopyTo(input);
        toTest.Write((int)input.Length);
        toTest.Write(input.ToArray());
    }
}
