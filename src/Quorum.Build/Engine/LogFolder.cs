using Nuke.Common.IO;
using Quorum.Pipeline;
using Quorum.Settings;

namespace Quorum.Build;

/// <summary>
/// The engine locks its log file. So that Status works during a Deploy, a run beside another one logs in a folder of its own.
/// </summary>
internal static class LogFolder
{
    private const int MostRuns = 50;

    // Open until the process ends: that is what claims the folder.
    private static FileStream? _claim;

    /// <summary>The first folder that no other run has: the usual one, or one in it. Ends a run that may not write there.</summary>
    public static AbsolutePath Claim(AbsolutePath usual, BuildInput input)
    {
        for (var run = 1; ; run++)
        {
            var folder = run == 1 ? usual : usual / "beside" / $"{run}";
            try
            {
                Directory.CreateDirectory(folder);
                _claim = new FileStream(folder / "run.lock", FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
                return folder;
            }
            catch (IOException) when (run < MostRuns)
            {
                // Another run has this one.
            }
            catch (UnauthorizedAccessException denied)
            {
                Environment.Exit(BadInput.Refuse(input, MissingAccess.ToFile(denied)));
            }
        }
    }
}
