using System.Runtime;

namespace Quorum.Build;

/// <summary>
/// Most of a short run is spent compiling its own code. So the runtime notes what a target needed, and next time compiles that ahead on
/// another core. It begins before the input is read, because that core is idle then.
/// </summary>
internal static class JitProfile
{
    private static bool _isKept;

    /// <summary>The runtime does not lock the file, so each run works on a copy of its own.</summary>
    public static void Start()
    {
        var words = Environment.GetCommandLineArgs();
        var target = words.Length > 1 ? words[1] : nameof(QuorumBuild.Deploy);
        if (Environment.GetEnvironmentVariable("NUKE_ROOT") is not { Length: > 0 } root || !target.All(char.IsAsciiLetter)) return;
        var folder = Path.GetFullPath(Path.Combine(root, ".nuke", "temp"));
        var (notes, own) = (Path.Combine(folder, $"{target}.jit"), Path.Combine(folder, $"{target}.{Environment.ProcessId}.jit"));
        IfPossible(() => { if (File.Exists(notes)) File.Copy(notes, own, overwrite: true); });
        ProfileOptimization.SetProfileRoot(folder);
        ProfileOptimization.StartProfile(Path.GetFileName(own));
        // It has been read, and a killed run must leave nothing behind.
        IfPossible(() => { if (File.Exists(own)) File.Delete(own); });
        AppDomain.CurrentDomain.ProcessExit += (_, _) => IfPossible(() =>
        {
            ProfileOptimization.StartProfile(null);
            if (_isKept) File.Move(own, notes, overwrite: true);
            else File.Delete(own);
        });
    }

    /// <summary>Call it once the input is accepted: a refused run or a dry run would replace the notes with its own short ones.</summary>
    public static void Keep() => _isKept = true;

    private static void IfPossible(Action work)
    {
        try
        {
            work();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The run works without the notes, only slower.
        }
    }
}
