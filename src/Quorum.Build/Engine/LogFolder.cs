using Nuke.Common.IO;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;

namespace Quorum.Build.Engine;

/// <summary>
/// Gives each concurrent run its own log folder. Nuke locks its log file, but Status must work during a Deploy.
/// </summary>
internal static class LogFolder
{
    private const int MaxConcurrentRuns = 50;

    // An open file marks the log folder as in use, so the file stays open until the process exits.
    private static FileStream? _lockFile;

    /// <summary>
    /// Claims the first log folder that no other run is using: the default folder or one of its subfolders. Exits the process if it has no
    /// write permission.
    /// </summary>
    public static AbsolutePath Claim(AbsolutePath defaultFolder, BuildInput input)
    {
        for (var run = 1; ; run++)
        {
            var folder = run == 1 ? defaultFolder : defaultFolder / "beside" / $"{run}";
            try
            {
                Directory.CreateDirectory(folder);
                _lockFile = new FileStream(
                    folder / "run.lock", FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
                return folder;
            }
            catch (IOException) when (run < MaxConcurrentRuns)
            {
                // Another run is using this folder.
            }
            catch (UnauthorizedAccessException denied)
            {
                Environment.Exit(BadInput.Refuse(input, MissingAccess.ToFile(denied)));
            }
        }
    }
}
