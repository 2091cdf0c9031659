using System.Diagnostics;
using System.Text;

namespace Quorum.Testing;

/// <summary>One run of a <see cref="StubProgram"/>. The process exits when the test's handler returns.</summary>
internal sealed class StubCall
{
    private readonly StubChannel _channel;

    public StubCall(StubChannel stub)
    {
        _channel = stub;
        Folder = stub.Read();
        for (var left = int.Parse(stub.Read()); left > 0; left--) Arguments.Add(stub.Read());
        while (stub.Read().Split('=', 2) is [var name, var value]) Variables[name] = value;
    }

    public string Folder { get; }

    public List<string> Arguments { get; } = [];

    public Dictionary<string, string> Variables { get; } = [];

    public int ExitCode { get; set; }

    public void Print(string line) => Send(StubRequest.Print, line + "\n");

    public void PrintError(string line) => Send(StubRequest.PrintError, line + "\n");

    public void Fail(int exitCode, string error)
    {
        PrintError(error);
        ExitCode = exitCode;
    }

    public byte[] ReadInput()
    {
        Send(StubRequest.ReadInput);
        return Convert.FromBase64String(_channel.Read());
    }

    /// <summary>Returns how often the process has received SIGINT. Before the first call, that signal terminates the process.</summary>
    public int CountInterrupts()
    {
        Send(StubRequest.CountInterrupts);
        return int.Parse(_channel.Read());
    }

    /// <summary>Keeps the process running until it is killed.</summary>
    public void Hang() => _channel.WaitUntilClosed();

    /// <summary>Lets another program answer, in the same folder and with the same variables.</summary>
    public void Forward(string program, IEnumerable<string> arguments)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            WorkingDirectory = Folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment.Clear();
        foreach (var (name, value) in Variables) start.Environment[name] = value;

        using var process = Process.Start(start)!;
        var errors = process.StandardError.ReadToEndAsync();
        Send(StubRequest.Print, process.StandardOutput.ReadToEnd());
        Send(StubRequest.PrintError, errors.Result);
        process.WaitForExit();
        ExitCode = process.ExitCode;
    }

    public void Exit() => Send(StubRequest.Exit, $"{ExitCode}");

    // Without the size, bash would read a long argument one byte at a time.
    private void Send(string request, string argument = "") => _channel.Write(request, $"{Encoding.UTF8.GetByteCount(argument)}", argument);
}
