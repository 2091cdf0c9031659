using System.Runtime;

namespace Quorum.Build.Engine;

/// <summary>
/// Speeds up short runs, which spend most of their time compiling their own code. The runtime records what a target
/// needed, and next time compiles that ahead on another core. This begins before the input is read, because that core
/// is idle then.
/// </summary>
internal static class JitProfile
{
    private static bool _isKept;

    /// <summary>The runtime does not lock the file, so each run works on a copy of its own.</summary>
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

        // The runtime has read the copy, and a killed run must leave nothing behind.
        if (File.Exists(own)) IfPossible(() => File.Delete(own));

        AppDomain.CurrentDomain.ProcessExit += (_, _) => IfPossible(() => Finish(own, shared));
    }

    /// <summary>
    /// Saves this run's profile for the next run. Call it once the input is accepted, because a refused run or a dry
    /// run would replace the profile with its own short one.
    /// </summary>
    public static void Keep() => _isKept = true;

    private static void Finish(string own, string shared)
    {
        ProfileOptimization.StartProfile(null);
        if (_isKept) File.Move(own, shared, overwrite: true);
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
            // The run works without the profile, only slower.
        }
    }
}
