using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Reflection;
using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Foundation;

namespace Quorum.Tests.Base.Clients.Access;

/// <summary>
/// SSM with one bastion. It really runs a command's script in a shell, with real Python and an <c>aws</c> that knows the given parameters.
/// </summary>
public class Bastion : DispatchProxy
{
    private const string Notice = "\n---Output truncated---";
    private readonly ConcurrentDictionary<string, GetCommandInvocationResponse> _done = new();
    private readonly ConcurrentDictionary<string, int> _looks = new();
    private string _folder = "";
    private int _sent;

    internal ConcurrentQueue<SendCommandRequest> Commands { get; } = new();

    /// <summary>Called before a command runs, with its number from 1. Throws what SendCommand should throw.</summary>
    internal Action<int> BeforeSend { get; set; } = _ => { };

    /// <summary>Called after a command ran. When it throws, the answer is lost but the command has had its effect.</summary>
    internal Action<int> AfterSend { get; set; } = _ => { };

    /// <summary>A status to report instead of running the script.</summary>
    internal string? StatusInstead { get; set; }

    /// <summary>Number of characters that SSM keeps of an output.</summary>
    internal int OutputLimit { get; set; } = 24_000;

    internal static (IAmazonSimpleSystemsManagement Ssm, Bastion Bastion) Create(
        string folder, IReadOnlyDictionary<string, string> parameters)
    {
        Assert.SkipWhen(System.OperatingSystem.IsWindows(), "the bastion's script runs on a Linux instance, and needs a POSIX shell");
        var ssm = Create<IAmazonSimpleSystemsManagement, Bastion>();
        var bastion = (Bastion)(object)ssm;
        bastion._folder = folder;
        foreach (var (name, value) in parameters) File.WriteAllText(Path.Combine(folder, name.Replace('/', '_')), value);
        var aws = Path.Combine(folder, "aws");
        // Prints [password, CA] like the AWS CLI: separated by a tab, with None for a missing value.
        File.WriteAllText(aws, $$"""
            #!/bin/sh
            [ "$1 $2 $3" = 'ssm get-parameters --names' ] || exit 252
            echo read >> {{folder}}/reads
            query=$(printf '%s' "$*" | sed 's/.*--query //')
            value() { f={{folder}}/$(printf %s "$query" | cut -d "'" -f "$1" | tr / _)
              if [ -f "$f" ]; then cat "$f"; else printf None; fi; }
            printf '%s\t%s\n' "$(value 2)" "$(value 4)"

            """);
        if (!System.OperatingSystem.IsWindows())
            File.SetUnixFileMode(aws, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        return (ssm, bastion);
    }

    protected override object? Invoke(MethodInfo? method, object?[]? arguments) => method?.Name switch
    {
        "SendCommandAsync" => SendAsync((SendCommandRequest)arguments![0]!),
        "GetCommandInvocationAsync" => Look((GetCommandInvocationRequest)arguments![0]!),
        _ => throw new NotSupportedException(method?.Name),
    };

    private async Task<SendCommandResponse> SendAsync(SendCommandRequest request)
    {
        var number = Interlocked.Increment(ref _sent);
        BeforeSend(number);
        Commands.Enqueue(request);
        if (request.DocumentName != "AWS-RunShellScript") return AsEarlierDocument(request);
        var id = Guid.NewGuid().ToString();
        _done[id] = StatusInstead is { } status ? new() { StatusDetails = status } : await RunAsync(request.Parameters["commands"][0]);
        AfterSend(number);
        return new() { Command = new Command { CommandId = id } };
    }

    /// <summary>It knows "ask" and "piece", and here answers each request with nothing.</summary>
    private SendCommandResponse AsEarlierDocument(SendCommandRequest request)
    {
        if (request.Parameters["do"] is not ["ask"]) throw new InvalidParametersException("do") { StatusCode = HttpStatusCode.BadRequest };
        var (id, body) = (request.Parameters["id"][0], Gzip.Pack("{}"u8.ToArray()));
        _done[id] = new() { StatusDetails = "Success", StandardOutputContent = $"quorum {id} 0 {body.Length} 200\n{body}" };
        return new() { Command = new Command { CommandId = id } };
    }

    // Like SSM: first unknown, then in progress, then done.
    private Task<GetCommandInvocationResponse> Look(GetCommandInvocationRequest request) =>
        _looks.AddOrUpdate(request.CommandId, 1, (_, n) => n + 1) switch
        {
            1 => Task.FromException<GetCommandInvocationResponse>(new InvocationDoesNotExistException("not yet")),
            2 => Task.FromResult(new GetCommandInvocationResponse { StatusDetails = "InProgress" }),
            _ => Task.FromResult(_done[request.CommandId]),
        };

    private async Task<GetCommandInvocationResponse> RunAsync(string script)
    {
        var start = new ProcessStartInfo("/bin/sh", ["-s"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        // A version manager's python3 would put its own aws before ours.
        start.Environment["PATH"] = $"{_folder}:/usr/local/bin:/usr/bin:/bin";
        foreach (var proxy in new[] { "http_proxy", "HTTP_PROXY", "https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY" })
            start.Environment.Remove(proxy);
        using var shell = Process.Start(start)!;
        await shell.StandardInput.WriteAsync(script);
        shell.StandardInput.Close();
        var errors = shell.StandardError.ReadToEndAsync();
        var output = await shell.StandardOutput.ReadToEndAsync();
        await shell.WaitForExitAsync();
        if (output.Length > OutputLimit) output = string.Concat(output.AsSpan(0, OutputLimit), Notice);
        return new()
        {
            StatusDetails = shell.ExitCode == 0 ? "Success" : "Failed",
            ResponseCode = shell.ExitCode,
            StandardOutputContent = output,
            StandardErrorContent = await errors,
        };
    }
}
