namespace Quorum.Features.Updates;

/// <summary>The unedited template that a team's repository was last updated to. It is the base of <see cref="Update"/>'s merges.</summary>
/// <param name="Workflows">The lock that has the template's workflows.</param>
internal sealed record RepositoryTemplate(TemplateLock Files, TemplateLock Workflows, Version Release)
{
    /// <summary>Reads the repository's lock file. What the first releases did not save there comes with the packages.</summary>
    public static RepositoryTemplate Read(string lockFile, string packagedFolder)
    {
        var hasLock = File.Exists(lockFile);
        var files = TemplateLock.Read(hasLock ? lockFile : Path.Combine(packagedFolder, "first.lock.json"));
        var hasWorkflows = files.Files.Keys.Any(TemplateLock.IsWorkflow);
        var workflows = hasWorkflows ? files : TemplateLock.Read(Path.Combine(packagedFolder, "first-workflows.lock.json"));
        return new(files, workflows, hasLock ? files.Release() : new(1, 0, 0));
    }
}
