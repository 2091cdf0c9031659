using System.ComponentModel;
using System.Diagnostics;
using Quorum.Foundation;

namespace Quorum.Bench;

/// <summary>Runs programs as a person would, without what this process inherited from the build that started it.</summary>
internal sealed record Shell(string Folder, IReadOnlyDictionary<string, string> Environment)
{
    private const int LastLines = 15;

    // A child must not believe itself inside a build or a CI job.
    private static readonly string[] Inherited =
    [
        "GITHUB_ACTIONS", "GITHUB_STEP_SUMMARY", "GITHUB_OUTPUT", "NUKE_ROOT", "NUKE_PROFILE", "MSBUILD_EXE_PATH", "MSBuildSDKsPath",
        "DOTNET_HOST_PATH",
    ];

    /// <summary>A program that hangs must not cost the other rows.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    public Shell With(string name, string value) =>
        this with { Environment = new Dictionary<string, string>(Environment) { [name] = value } };

    /// <exception cref="StageException">It could not be started, or its exit code is not 0.</exception>
    public async Task<string> RunAsync(string file, params string[] arguments)
    {
        using var process = Start(file, arguments);
        return await OutputAsync(process);
    }

    private static async Task<string> OutputAsync(Process process)
    {
        using var limit = new Timer(_ => process.Kill(entireProcessTree: true), null, Limit, Timeout.InfiniteTimeSpan);
        process.StandardInput.Close();
        var error = process.StandardError.ReadToEndAsync();
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        if (process.ExitCode == 0) return output;
        var last = string.Join('\n', (output + await error).TrimEnd().Split('\n').TakeLast(LastLines));
        var command = $"{process.StartInfo.FileName} {string.Join(' ', process.StartInfo.ArgumentList.Take(3))}";
        throw new StageException($"{command} … ended with exit code {process.ExitCode}:\n{last}", "run it by hand");
    }

    /// <summary>Null when the program answers; else why it cannot be used.</summary>
    public async Task<string?> WhyNotAsync(string program, params string[] probe)
    {
        try
        {
            await RunAsync(program, probe);
            return null;
        }
        catch (StageException missing)
        {
            return missing.Message.Split('\n')[^1];
        }
    }

    private Process Start(string file, params string[] arguments)
    {
        var start = new ProcessStartInfo(file, arguments)
        {
            WorkingDirectory = Folder,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var name in Inherited) start.Environment.Remove(name);
        start.Environment["TERM"] = "dumb";
        start.Environment["NO_COLOR"] = "1";
        foreach (var (name, value) in Environment) start.Environment[name] = value;
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception missing)
        {
            throw new StageException($"{file} could not be started: {new Win32Exception(missing.NativeErrorCode).Message}", "");
        }
    }
}
