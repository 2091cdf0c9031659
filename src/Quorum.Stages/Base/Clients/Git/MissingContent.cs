using Quorum.Foundation;

namespace Quorum.Base.Clients.Git;

internal enum MissingKind { Submodule, Sparse, LfsPointer, Conflict, LinkAsFile, BrokenLink, OutsideLink, WrongLetterCase }

/// <summary>A file or folder whose real content is not available.</summary>
/// <param name="Path">The full path.</param>
internal sealed record MissingContent(string Path, MissingKind Kind)
{
    /// <param name="root">The folder in which the user runs commands.</param>
    public Problem Describe(string root)
    {
        var path = GitPaths.Relative(GitPaths.RealPath(root), Path);
        var lowercase = path.ToLowerInvariant();
        var (what, fix) = Kind switch
        {
            MissingKind.Submodule => (
                "is a submodule that was not fetched",
                $"fetch it: {ShellCommand.Of($"git submodule update --init --recursive {path}")}"),
            MissingKind.Sparse => (
                "is in git, but this sparse checkout lacks it",
                $"get all files: {ShellCommand.Of("git sparse-checkout disable")}"),
            MissingKind.LfsPointer => (
                "is only a Git LFS pointer",
                $"fetch the content: {ShellCommand.Of("git lfs install").Then(ShellCommand.Of("git lfs pull"))}"),
            MissingKind.Conflict => (
                "has an unresolved conflict",
                $"finish or abort the merge or rebase; {ShellCommand.Of("git status")} says how"),
            MissingKind.LinkAsFile => (
                "is a link in git, but a plain file here",
                $"clone with {ShellCommand.Of("git clone -c core.symlinks=true")} (Windows needs Developer Mode), "
                    + "or commit the file in place of the link"),
            MissingKind.BrokenLink => ("is a link whose target is missing", $"restore the target of {path}, or delete the link"),
            MissingKind.OutsideLink => ("is a link that leaves the repository", "commit the files in place of the link"),
            _ => (
                $"must be named {lowercase}, or Linux does not find it",
                $"rename it: {ShellCommand.Of($"git mv {path} renamed").Then(ShellCommand.Of($"git mv renamed {lowercase}"))}"),
        };
        return new($"{path} {what}", fix);
    }
}
