using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text;
using CliWrap;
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
        foreach (var (name, value) in VariablesFor(start.ArgumentList)) start.Environment[name] = value;
        return start;
    }

    public static async Task<(int Exit, string Output)> RunToolAsync(string tool, string folder, IEnumerable<string> arguments)
    {
        string[] words = [.. arguments];
        var variables = VariablesFor(words);
        // The .NET SDK's defaults suit long-running processes. These values suit short runs, and build.sh uses them for the compiler too.
        variables["DOTNET_TC_CallCountThreshold"] = "3000";
        variables["DOTNET_gcServer"] = variables["DOTNET_gcConcurrent"] = "0";
        variables["DOTNET_GCgen0size"] = "4000000";

        var lines = new ConcurrentQueue<string>();
        var output = PipeTarget.ToDelegate(lines.Enqueue, Encoding.UTF8);
        var command = Cli.Wrap(tool)
            .WithArguments(words)
            .WithWorkingDirectory(folder)
            .WithEnvironmentVariables(variables)
            .WithStandardOutputPipe(output)
            .WithStandardErrorPipe(output)
            .WithValidation(CommandResultValidation.None);
        using var timeout = new CancellationTokenSource(TimeLimit);
        try
        {
            var result = await command.ExecuteAsync(timeout.Token);
            return (result.ExitCode, string.Join(Environment.NewLine, lines));
        }
        catch (OperationCanceledException)
        {
            return (-1, string.Join(Environment.NewLine, lines.Append($"timed out after {TimeLimit.TotalMinutes:0} minutes")));
        }
    }

    /// <returns>The variables to change. Null removes a variable.</returns>
    private static Dictionary<string, string?> VariablesFor(IEnumerable<string> arguments)
    {
        var variables = ExcludedVariables.ToDictionary(name => name, string? (_) => null);
        variables["NO_COLOR"] = "1";
        foreach (var (name, value) in RuntimeTuning.Variables) variables[name] = value;
        // On a busy machine, dotnet new can fail to lock its packages.json. It needs no lock here, because its template cache is private.
        if (arguments.FirstOrDefault() == "new") variables["DOTNET_SYSTEM_IO_DISABLEFILELOCKING"] = "1";
        return variables;
    }
}
