using System.Diagnostics;
using System.Text;
using Quorum.Foundation;
using Quorum.Testing;

namespace Quorum.Workshop;

/// <summary>Runs <c>dotnet</c> and captures its output.</summary>
internal static class DotNet
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(25);

    // A build that a test starts must not inherit the variables of the outer build or CI job.
    private static readonly string[] ExcludedVariables =
        ["GITHUB_ACTIONS", "GITHUB_STEP_SUMMARY", "GITHUB_OUTPUT", "NUKE_PROFILE", "NUKE_ROOT", "MSBUILD_EXE_PATH"];

    /// <exception cref="StageException">The command failed. The message contains its output.</exception>
    public static async Task RunOrThrowAsync(string folder, params string[] arguments)
    {
        if (await RunAsync(folder, arguments) is (not 0, var output))
            throw new StageException($"dotnet {arguments[0]} failed: {output.Trim()}", $"fix the error, then {Advice.Rerun}");
    }

    public static Task<(int Exit, string Output)> RunAsync(string folder, params IEnumerable<string> arguments) =>
        RunToolAsync("dotnet", folder, arguments);

    public static ProcessStartInfo StartInfoOf(string tool, string folder, IEnumerable<string> arguments)
    {
        var start = new ProcessStartInfo(tool, arguments)
        {
            WorkingDirectory = folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            RedirectStandardInput = true,
            StandardOutputEncoding = Encoding.UTF8,
            StandardErrorEncoding = Encoding.UTF8,
        };
        foreach (var name in ExcludedVariables) start.Environment.Remove(name);
        start.Environment["NO_COLOR"] = "1";
        foreach (var (name, value) in RuntimeTuning.Variables) start.Environment[name] = value;
        // On a busy machine, dotnet new can fail to lock its packages.json. It needs no lock here, because its template cache is private.
        if (start.ArgumentList.FirstOrDefault() == "new") start.Environment["DOTNET_SYSTEM_IO_DISABLEFILELOCKING"] = "1";
        return start;
    }

    public static async Task<(int Exit, string Output)> RunToolAsync(string tool, string folder, IEnumerable<string> arguments)
    {
        var start = StartInfoOf(tool, folder, arguments);
        // The .NET SDK's defaults suit long-running processes. These values suit short runs, and build.sh uses them for the compiler too.
        start.Environment["DOTNET_TC_CallCountThreshold"] = "3000";
        start.Environment["DOTNET_gcServer"] = start.Environment["DOTNET_gcConcurrent"] = "0";
        start.Environment["DOTNET_GCgen0size"] = "4000000";
        using var process = Process.Start(start) ?? throw new StageException("dotnet could not be started.", "Is the .NET SDK on PATH?");
        process.StandardInput.Close();
        var output = new StringBuilder();
        process.OutputDataReceived += OnLine;
        process.ErrorDataReceived += OnLine;
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        using var timeout = new CancellationTokenSource(TimeLimit);
        try
        {
            await process.WaitForExitAsync(timeout.Token);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            return (-1, $"{output}{Environment.NewLine}timed out after {TimeLimit.TotalMinutes:0} minutes");
        }

        return (process.ExitCode, output.ToString());

        void OnLine(object _, DataReceivedEventArgs received)
        {
            lock (output) output.AppendLine(received.Data);
        }
    }
}
