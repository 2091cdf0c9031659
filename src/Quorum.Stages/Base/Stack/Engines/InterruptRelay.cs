using System.Diagnostics;
using System.Globalization;

namespace Quorum.Base.Stack.Engines;

/// <summary>
/// Ensures that a child process receives SIGINT exactly once, by forwarding the signal through a helper shell. A cancelled CI job signals
/// only this process, so the shell passes the signal on. Ctrl+C signals the entire process group: the child receives the signal directly,
/// and the shell exits before it can send a second one. A signal handler alone could not tell these cases apart.
/// </summary>
internal sealed class InterruptRelay : IDisposable
{
    // The helper shell that forwards SIGINT. Null on Windows, where Ctrl+C reaches the child process without help.
    private readonly Process? _shell = OperatingSystem.IsWindows()
        ? null
        : Process.Start(new ProcessStartInfo("/bin/sh", ["-c", "read -r pid && kill -s INT \"$pid\" 2>/dev/null"])
        {
            RedirectStandardInput = true,
        });

    internal int? ShellPid => _shell?.Id;

    /// <param name="arguments">
    /// Parts of the command line that distinguish the child from other child processes.
    /// </param>
    public async Task InterruptAsync(params string[] arguments)
    {
        if (_shell is null) return;

        var child = Children().FirstOrDefault(each => arguments.All($"{each.Command} ".Contains));
        if (child.Id is null) return;

        try
        {
            await _shell.StandardInput.WriteLineAsync(child.Id);
        }
        catch (IOException)
        {
            // Ctrl+C has terminated the helper shell. It has also interrupted the child process, so no signal needs to be forwarded.
        }
        await _shell.WaitForExitAsync();
    }

    public void Dispose()
    {
        _shell?.StandardInput.BaseStream.Dispose();
        _shell?.Dispose();
    }

    // Small Linux images have no ps, and macOS has no /proc.
    private static IEnumerable<(string Id, string Command)> Children()
    {
        var parentPid = Environment.ProcessId.ToString(CultureInfo.InvariantCulture);
        return OperatingSystem.IsLinux() ? ChildrenFromProc(parentPid) : ChildrenFromPs(parentPid);
    }

    private static IEnumerable<(string Id, string Command)> ChildrenFromProc(string parentPid) =>
        from folder in Directory.EnumerateDirectories("/proc")
        where char.IsAsciiDigit(folder[^1]) && ReadOrEmpty($"{folder}/status").Contains($"\nPPid:\t{parentPid}\n")
        select (Path.GetFileName(folder), ReadOrEmpty($"{folder}/cmdline").Replace('\0', ' '));

    private static IEnumerable<(string Id, string Command)> ChildrenFromPs(string parentPid)
    {
        var ps = Process.RunAndCaptureText("/bin/ps", ["-A", "-ww", "-o", "pid=", "-o", "ppid=", "-o", "args="]);
        return from line in ps.StandardOutput.Split('\n')
               let columns = line.Split(' ', 3, StringSplitOptions.RemoveEmptyEntries)
               where columns.Length == 3 && columns[1] == parentPid
               select (columns[0], columns[2]);
    }

    private static string ReadOrEmpty(string file)
    {
        try
        {
            return File.ReadAllText(file);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
