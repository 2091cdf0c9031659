using System.ComponentModel;
using System.Diagnostics;
using System.Reflection;
using Quorum.Foundation;

namespace Quorum.Stories.Real;

/// <summary>Programs that a test runs as a person would.</summary>
internal static class Programs
{
    public static Process Start(string program, IEnumerable<string> arguments, params (string Name, string Value)[] environment)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var (name, value) in environment) start.Environment[name] = value;
        var process = Process.Start(start)!;
        process.StandardInput.Close();
        return process;
    }

    /// <summary>Null when the program can be started.</summary>
    public static async Task<string?> WhyNotAsync(string program)
    {
        try
        {
            using var process = Start(program, ["--version"]);
            await process.WaitForExitAsync();
            return null;
        }
        catch (Win32Exception missing)
        {
            return missing.Message;
        }
    }

    /// <summary>Runs the build itself, a Deploy, until it says <paramref name="words"/>; then SIGKILL.</summary>
    public static async Task KillDeployAtAsync(TestLab lab, string words, CancellationToken cancellation)
    {
        using var build = StartBuild(lab, ["Deploy"], []);
        var last = "";
        var errors = build.StandardError.ReadToEndAsync(cancellation);
        while (await build.StandardOutput.ReadLineAsync(cancellation) is { } line)
        {
            last = line.Length > 0 ? line : last;
            if (!line.Contains(words, StringComparison.Ordinal)) continue;
            build.Kill();
            await build.WaitForExitAsync(cancellation);
            return;
        }
        throw new PromiseBrokenException($"the runner ended before it said '{words}': {last} {await errors}");
    }

    /// <summary>Runs the build itself, which must succeed.</summary>
    public static async Task BuildAsync(TestLab lab, string[] arguments, (string, string)[] environment, CancellationToken cancellation)
    {
        using var build = StartBuild(lab, arguments, environment);
        var said = await Task.WhenAll(build.StandardOutput.ReadToEndAsync(cancellation), build.StandardError.ReadToEndAsync(cancellation));
        await build.WaitForExitAsync(cancellation);
        PromiseBrokenException.Require(build.ExitCode == 0, $"{string.Join(' ', arguments)} failed: {string.Concat(said)}");
    }

    public static Process StartBuild(TestLab lab, string[] arguments, (string, string)[] environment)
    {
        var parameters = new Dictionary<string, string>(lab.Parameters)
        {
            ["ElasticsearchVersion"] = lab.Version,
            ["BaseImage"] = TestLab.BaseOf(lab.Version),
            ["SlotsPerZone"] = $"{lab.SlotsPerZone}",
            ["InfraOptions"] = lab.InfraOptions,
        }.Where(each => each.Value.Length > 0).SelectMany(each => new[] { $"--{InputProblem.Kebab(each.Key)}", each.Value });
        return Start(
            "dotnet", [Assembly.GetEntryAssembly()!.Location, .. arguments, "--root", lab.Root, .. parameters],
            [("NO_COLOR", "1"), ("QUORUM_PROGRESS", "all"), .. environment]);
    }
}
