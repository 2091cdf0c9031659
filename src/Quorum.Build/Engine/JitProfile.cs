using System.Runtime;
using Quorum.Foundation;

namespace Quorum.Build.Engine;

/// <summary>
/// Speeds up short runs, which spend most of their time in JIT compilation. The runtime records which methods a target needed. The next run
/// precompiles those methods on an idle CPU core, starting before the input is read.
/// </summary>
internal static class JitProfile
{
    private static bool _savesAtExit;

    /// <summary>Starts JIT profiling. Each run uses its own copy of the profile, because the runtime does not lock the file.</summary>
    public static void Start()
    {
        var arguments = Environment.GetCommandLineArgs();
        var target = arguments.Length > 1 ? arguments[1] : nameof(QuorumBuild.Deploy);
        var root = RunEnvironment.Get("NUKE_ROOT");
        if (string.IsNullOrEmpty(root) || !target.All(char.IsAsciiLetter)) return;

        var folder = Path.GetFullPath(Path.Combine(root, ".nuke", "temp"));
        var sharedProfile = Path.Combine(folder, $"{target}.jit");
        var runProfile = Path.Combine(folder, $"{target}.{Environment.ProcessId}.jit");
        if (File.Exists(sharedProfile)) IgnoreFileErrors(() => File.Copy(sharedProfile, runProfile, overwrite: true));

        ProfileOptimization.SetProfileRoot(folder);
        ProfileOptimization.StartProfile(Path.GetFileName(runProfile));

        // The runtime has already read this run's copy of the JIT profile. Delete the copy now, so that a killed run leaves no file behind.
        if (File.Exists(runProfile)) IgnoreFileErrors(() => File.Delete(runProfile));

        AppDomain.CurrentDomain.ProcessExit += (_, _) => IgnoreFileErrors(() => Finish(runProfile, sharedProfile));
    }

    /// <summary>
    /// Saves this run's JIT profile at exit, to speed up the next run. Do not call this for a dry run or after invalid input: such runs
    /// execute little code, and would overwrite a more complete profile.
    /// </summary>
    public static void SaveAtExit() => _savesAtExit = true;

    private static void Finish(string runProfile, string sharedProfile)
    {
        ProfileOptimization.StartProfile(null);
        if (_savesAtExit) File.Move(runProfile, sharedProfile, overwrite: true);
        else File.Delete(runProfile);
    }

    private static void IgnoreFileErrors(Action work)
    {
        try
        {
            work();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Ignore the error. Without the JIT profile, the run is only slower.
        }
    }
}
