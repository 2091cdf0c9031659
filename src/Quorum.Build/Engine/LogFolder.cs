using Nuke.Common.IO;

namespace Quorum.Build;

/// <summary>
/// The engine locks its log file. So that Status works during a Deploy, a run beside another one logs in a folder of its own.
/// </summary>
internal static class LogFolder
{
    private const int MostRuns = 50;

    // Open until the process ends: that is what claims the folder.
    private static FileStream? _claim;

    /// <summary>The first folder that no other run has: the usual one, or one in it.</summary>
    public static AbsolutePath Claim(AbsolutePath usual)
    {
        for (var run = 1; ; run++)
        {
            var folder = run == 1 ? usual : usual / "beside" / $"{run}";
            Directory.CreateDirectory(folder);
            try
            {
                _claim = new FileStream(folder / "run.lock", FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
                return folder;
            }
            catch (IOException) when (run < MostRuns)
            {
                // Another run has this one.
            }
        }
    }
}
