using System.Text.Json;
using System.Text.RegularExpressions;
using Quorum.Foundation;

namespace Quorum.Updates;

/// <summary>
/// A lock file with the original text of the files that one Quorum version writes into a repository. The NuGet packages contain the lock
/// file of the new version, and the repository has that of its current version. <see cref="Update"/> compares the two to distinguish
/// Quorum's changes from the team's edits.
/// </summary>
/// <param name="Repository">Where the reusable workflows are on GitHub, as owner/name.</param>
/// <param name="Commit">The commit of these workflows.</param>
/// <param name="Files">The text of each file by its path, with LF line ends.
/// In a workflow, placeholders stand for the repository and the commit, so that a new commit does not look like an edit.</param>
internal sealed partial record TemplateLock(string Repository, string Commit, Dictionary<string, string> Files)
{
    public const string InRepository = ".nuke/template.lock.json";

    /// <summary>The placeholders that remain in the workflows if Quorum was not packed from a GitHub clone.</summary>
    public const string NoRepository = "OWNER/REPOSITORY", NoCommit = "COMMIT";

    /// <summary>
    /// The first release that wrote lock files. This is release 1.1.0, although its lock files and packages are labelled 1.0.0.
    /// </summary>
    private static readonly Version FirstWithALock = new(1, 1, 0);

    /// <summary>
    /// Returns true for a workflow file. Workflows are not copied like other files, because their location and calls vary by team.
    /// </summary>
    public static bool IsWorkflow(string path) => path.StartsWith(".github/workflows/", StringComparison.Ordinal);

    /// <summary>Returns the release that the files come from.</summary>
    public Version Release()
    {
        var written = Number().Match(Files.GetValueOrDefault("Directory.Build.props", ""));
        return Version.TryParse(written.Value, out var release) && release > FirstWithALock ? release : FirstWithALock;
    }

    /// <exception cref="StageException">The file is damaged.</exception>
    public static TemplateLock Read(string file)
    {
        try
        {
            var text = File.ReadAllText(file);
            var read = JsonSerializer.Deserialize<TemplateLock>(text, JsonFormats.Strict);
            return read ?? throw new JsonException("It is empty.");
        }
        catch (JsonException error)
        {
            throw new StageException(
                $"{file} cannot be read, so nothing was changed: {error.Message}",
                $"restore the file from git, then {Advice.Again}");
        }
    }

    [GeneratedRegex(@"(?<=<QuorumVersion>)[0-9.]+")]
    private static partial Regex Number();
}
