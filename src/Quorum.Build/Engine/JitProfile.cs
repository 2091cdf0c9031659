using System.Runtime;
using Quorum.Settings;

namespace Quorum.Build;

/// <summary>
/// Most of a short run is spent compiling its own code. So the runtime notes what a target needed, and next time compiles that ahead on
/// another core.
/// </summary>
internal static class JitProfile
{
    /// <summary>Call it once the input is accepted: a refused run would replace the notes with its own short ones.</summary>
    /// <param name="folder">Must be this run's alone, because the runtime does not lock the file.</param>
    public static void Start(string folder, BuildInput input)
    {
        if (input.IsOn(nameof(IClusterParameters.DryRun))) return;
        ProfileOptimization.SetProfileRoot(folder);
        ProfileOptimization.StartProfile($"{input.Targets.LastOrDefault(nameof(QuorumBuild.Deploy))}.jit");
    }
}
