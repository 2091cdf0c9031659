using System.Diagnostics;

namespace Quorum.Testing;

/// <summary>AWS's real session-manager-plugin, started through the wrapper script <c>session-plugin</c>.</summary>
internal static class RealPlugin
{
    /// <summary>Returns the path of the wrapper script, or skips the test if the plugin is not installed.</summary>
    public static string Require()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the plugin's wrapper is a shell script");
        var root = AppContext.BaseDirectory;
        while (!File.Exists(Path.Combine(root, "Quorum.slnx"))) root = Path.GetDirectoryName(root)!;
        var file = Path.Combine(root, "tests", "Shared", "session-plugin");
        using var process = Process.Start(new ProcessStartInfo(file, ["--version"]) { RedirectStandardOutput = true })!;
        process.WaitForExit();
        Assert.SkipWhen(process.ExitCode != 0, "session-manager-plugin is not installed; .ci/run installs it where there is micromamba");
        return file;
    }

    public static void Kill(IEnumerable<int> processIds)
    {
        foreach (var id in processIds)
        {
            using var process = Find(id);
            process?.Kill();
            process?.WaitForExit();
        }
    }

    /// <returns>Null if the process has exited.</returns>
    public static Process? Find(int id)
    {
        try
        {
            return Process.GetProcessById(id);
        }
        catch (ArgumentException)
        {
            return null;
        }
    }
}
