using System.Diagnostics;
using Quorum.Foundation;

namespace Quorum.Workshop;

/// <summary>A program beside the build, compiled when it is needed. Its output goes straight to the terminal.</summary>
internal static class OwnProgram
{
    /// <param name="projects">From the repository's root. The last one is run; the others are what it looks at.</param>
    /// <exception cref="StageException">It does not compile, or it failed.</exception>
    public static void Run(string root, string[] projects, IEnumerable<string> arguments, string wayOut)
    {
        foreach (var project in projects)
            Execute(root, ["build", project, "-nologo", "-v:q", "-clp:NoSummary;ErrorsOnly"], "fix the compiler errors above");
        var (folder, name) = (Path.GetDirectoryName(projects[^1])!, Path.GetFileNameWithoutExtension(projects[^1]));
        Execute(root, [Path.Combine(folder, "bin", "Debug", $"{name}.dll"), root, .. arguments], wayOut);
    }

    private static void Execute(string root, string[] arguments, string wayOut)
    {
        using var process = Process.Start(new ProcessStartInfo("dotnet", arguments) { WorkingDirectory = root })
            ?? throw new StageException("dotnet could not be started.", "Is the .NET SDK on PATH?");
        process.WaitForExit();
        if (process.ExitCode != 0) throw new StageException($"dotnet {arguments[0]} ended with exit code {process.ExitCode}.", wayOut);
    }
}
