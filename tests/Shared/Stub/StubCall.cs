using System.Diagnostics;
using System.Text;

namespace Quorum.Testing;

/// <summary>One run of a <see cref="StubProgram"/>. The process exits when the test's handler returns.</summary>
internal sealed class StubCall
{
    private readonly BinaryReader _fromStub;
    private readonly BinaryWriter _toStub;

    public StubCall(BinaryReader fromStub, BinaryWriter toStub)
    {
        _fromStub = fromStub;
        _toStub = toStub;
        Folder = fromStub.ReadString();
        for (var left = fromStub.ReadInt32(); left > 0; left--) Arguments.Add(fromStub.ReadString());
        for (var left = fromStub.ReadInt32(); left > 0; left--) Variables.Add(fromStub.ReadString(), fromStub.ReadString());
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
        _toStub.Write((byte)StubRequest.ReadInput);
        return _fromStub.ReadBytes(_fromStub.ReadInt32());
    }

    /// <summary>Returns how often the process has received SIGINT. Before the first call, that signal terminates the process.</summary>
    public int CountInterrupts()
    {
        _toStub.Write((byte)StubRequest.CountInterrupts);
        return _fromStub.ReadInt32();
    }

    /// <summary>Keeps the process running until it is killed.</summary>
    public void Hang() => _fromStub.BaseStream.CopyTo(Stream.Null);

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

    public void Exit()
    {
        _toStub.Write((byte)StubRequest.Exit);
        _toStub.Write(ExitCode);
    }

    private void Send(StubRequest request, string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        _toStub.Write((byte)request);
        _toStub.Write(bytes.Length);
        _toStub.Write(bytes);
    }
}
