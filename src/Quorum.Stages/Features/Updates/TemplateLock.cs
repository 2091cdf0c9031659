using System.Text.Json;
using System.Text.RegularExpressions;
using Quorum.Base.Input.Text;
using Quorum.Foundation;

namespace Quorum.Features.Updates;

/// <summary>
/// The content of template.lock.json: the unedited text of the template files, such as build.sh, in one Quorum version. The team's
/// repository has the old version's lock file, and the NuGet packages have the new version's. <see cref="Update"/> compares the two lock
/// files to tell Quorum's changes from the team's edits.
/// </summary>
/// <param name="Repository">The GitHub repository with Quorum's reusable workflows, as owner/name.</param>
/// <param name="Commit">The commit of the reusable workflows.</param>
/// <param name="Files">The text of each file by its path, with LF line ends. In workflow files, the repository and the commit are replaced
/// by placeholders, so that a new commit does not count as a change to the file.</param>
internal sealed partial record TemplateLock(string Repository, string Commit, Dictionary<string, string> Files)
{
    public const string RelativePath = ".nuke/template.lock.json";

    /// <summary>
    /// The placeholders for Quorum's GitHub repository and commit in the template workflows. They stay unfilled if Quorum's NuGet packages
    /// were not built from a GitHub clone.
    /// </summary>
    public const string RepositoryPlaceholder = "OWNER/REPOSITORY", CommitPlaceholder = "COMMIT";

    /// <summary>
    /// The first Quorum release that wrote template.lock.json. Release 1.1.0 labelled itself 1.0.0, so a lock file that says 1.0.0 really
    /// comes from 1.1.0.
    /// </summary>
    private static readonly Version FirstReleaseWithLockFile = new(1, 1, 0);

    /// <summary>
    /// Returns true for a GitHub workflow file. Update handles workflows separately from the other template files, because each team may
    /// keep them in a different folder and call a different commit of Quorum.
    /// </summary>
    public static bool IsWorkflow(string path) => path.StartsWith(".github/workflows/", StringComparison.Ordinal);

    /// <summary>Returns the Quorum release that wrote this lock file.</summary>
    public Version Release()
    {
        var versionMatch = VersionNumber().Match(Files.GetValueOrDefault("Directory.Build.props", ""));
        return Version.TryParse(versionMatch.Value, out var release) && release > FirstReleaseWithLockFile
            ? release
            : FirstReleaseWithLockFile;
    }

    /// <exception cref="StageException">The file is damaged.</exception>
    public static TemplateLock Read(string file)
    {
        try
        {
            var text = TextFile.ReadAll(file);
            var templateLock = JsonSerializer.Deserialize<TemplateLock>(text, JsonFormats.Strict);
            return templateLock ?? throw new JsonException("It is empty.");
        }
        catch (JsonException error)
        {
            throw new StageException(
                $"{file} cannot be read, so nothing was changed: {error.Message}",
                $"restore the file from git, then {Advice.Rerun}");
        }
    }

    [GeneratedRegex(@"(?<=<QuorumVersion>)[0-9.]+")]
    private static partial Regex VersionNumber();
}
