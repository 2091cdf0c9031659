using Quorum.Base.Clients.Git;
using Quorum.Features.Images.Dockerfiles;

namespace Quorum.Features.Images.Content;

/// <summary>Removes the differences between an image's folder and a fresh clone on Linux that git does not count as changes.</summary>
internal static class CloneView
{
    /// <returns>The entries as a fresh clone has them. They are unchanged if git tracks nothing in the folder.</returns>
    public static List<ContextEntry> Of(string folder, List<ContextEntry> entries, Dockerfile dockerfile)
    {
        var realPath = GitPaths.RealPath(folder);
        var index = GitIndex.EntriesUnder(realPath).DistinctBy(entry => entry.Path);
        var modes = index.ToDictionary(entry => GitPaths.Relative(realPath, entry.Path), entry => entry.Mode);
        if (modes.Count == 0) return entries;

        // A submodule's .git names a place on this machine.
        var nonGitEntries = entries.FindAll(entry => !entry.Path.Split('/').Contains(GitPaths.DotGit));

        // Git stores no empty folder. One that a COPY step names was created for the build, which would fail without it.
        var files = nonGitEntries.Where(entry => entry.Kind != ContextKind.Folder).Select(entry => entry.Path);
        var sources = dockerfile.Instructions.SelectMany(step => step.Sources);
        var copySources = sources.Select(source => string.Join('/', source.Split('/').Where(name => name is not ("" or "."))));
        var keptPaths = files.Concat(modes.Keys).Concat(copySources).SelectMany(CopiedFiles.WithParents).ToHashSet();

        var hasModes = new Lazy<bool>(() => HasExecuteBits(realPath));
        return [.. nonGitEntries.Where(entry => keptPaths.Contains(entry.Path)).Select(WithMode)];

        ContextEntry WithMode(ContextEntry entry)
        {
            var isExecutable = modes.GetValueOrDefault(entry.Path) == GitMode.Executable;
            var keepsMode = entry.Kind != ContextKind.File || entry.Executable == isExecutable || hasModes.Value;
            return keepsMode ? entry : entry with { Executable = isExecutable };
        }
    }

    /// <summary>Git turns core.fileMode off where the file system invents the bits, as on a Windows drive in WSL.</summary>
    private static bool HasExecuteBits(string folder) =>
        !OperatingSystem.IsWindows() && GitProgram.Read(folder, "config", "--bool", "core.fileMode") != "false";
}
