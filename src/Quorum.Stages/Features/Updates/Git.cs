using Quorum.Base.Clients.Git;

namespace Quorum.Features.Updates;

internal static class Git
{
    /// <returns>Git's exit code, or null where git is not installed.</returns>
    public static int? Run(string folder, params string[] arguments) => GitProgram.Run(folder, arguments)?.ExitCode;
}
