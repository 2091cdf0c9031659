using System.Runtime;

namespace Quorum.Build.Engine;

/// <summary>
/// Speeds up short runs, which spend most of their time in JIT compilation. The runtime records which methods a target needed. The next run
/// precompiles those methods on an idle CPU core, starting before the input is read.
/// </summary>
internal static class JitProfile
{
    private static bool _isEnabled;

    /// <summary>Starts JIT profiling. Each run uses its own copy of the profile, because the runtime does not lock the file.</summary>
    public static void Start()
    {
        var words = Environment.GetCommandLineArgs();
        var target = words.Length > 1 ? words[1] : nameof(QuorumBuild.Deploy);
        var root = Environment.GetEnvironmentVariable("NUKE_ROOT");
        if (string.IsNullOrEmpty(root) || !target.All(char.IsAsciiLetter)) return;

        var folder = Path.GetFullPath(Path.Combine(root, ".nuke", "temp"));
        var shared = Path.Combine(folder, $"{target}.jit");
        var own = Path.Combine(folder, $"{target}.{Environment.ProcessId}.jit");
        if (File.Exists(shared)) IfPossible(() => File.Copy(shared, own, overwrite: true));

        ProfileOptimization.SetProfileRoot(folder);
        ProfileOptimization.StartProfile(Path.GetFileName(own));

        // The runtime has already read this run's copy of the JIT profile. Delete the copy now, so that a killed run leaves no file behind.
        if (File.Exists(own)) IfPossible(() => File.Delete(own));

        AppDomain.CurrentDomain.ProcessExit += (_, _) => IfPossible(() => Finish(own, shared));
    }

    /// <summary>
    /// Saves this run's JIT profile at exit, to speed up the next run. Do not call this for a dry run or after invalid input: such runs
    /// execute little code, and would overwrite a more complete profile.
    /// </summary>
    public static void SaveAtExit() => _isEnabled = true;

    private static void Finish(string own, string shared)
    {
        ProfileOptimization.StartProfile(null);
        if (_isEnabled) File.Move(own, shared, overwrite: true);
        else File.Delete(own);
    }

    private static void IfPossible(Action work)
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
