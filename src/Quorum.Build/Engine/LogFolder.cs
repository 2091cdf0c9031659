using Nuke.Common.IO;
using Quorum.Pipeline;
using Quorum.Settings;

namespace Quorum.Build.Engine;

/// <summary>
/// Gives a run beside another one a log folder of its own. The engine locks its log file, and Status must work during
/// a Deploy.
/// </summary>
internal static class LogFolder
{
    private const int MostRuns = 50;

    // The open file claims the folder, so it stays open until the process ends.
    private static FileStream? _claim;

    /// <summary>
    /// Claims the first folder that no other run has: the usual one, or one inside it. Ends a run that may not write
    /// there.
    /// </summary>
    public static AbsolutePath Claim(AbsolutePath usual, BuildInput input)
    {
        for (var run = 1; ; run++)
        {
            var folder = run == 1 ? usual : usual / "beside" / $"{run}";
            try
            {
                Directory.CreateDirectory(folder);
                _claim = new FileStream(
                    folder / "run.lock", FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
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
