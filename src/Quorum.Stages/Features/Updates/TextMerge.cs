using Quorum.Foundation;

namespace Quorum.Features.Updates;

/// <summary>Merges Quorum's changes to a file with the team's edits.</summary>
internal static class TextMerge
{
    /// <summary>The file name suffix of a merge result that needs manual review. The result is written next to the team's file.</summary>
    public const string Suffix = ".merge";

    public static string ConflictWarning(string path)
    {
        var merged = path + Suffix;
        return $"{path} was not updated, because you and Quorum changed the same lines. "
            + $"Resolve the marked lines in {merged}, copy the result into {path}, and delete {merged}.";
    }

    public static (string Text, bool IsClean) Merge(string path, string baseText, string newText, string teamText)
    {
        var folder = Directory.CreateTempSubdirectory("quorum-update-").FullName;
        try
        {
            File.WriteAllText(Path.Combine(folder, "quorum"), newText);
            File.WriteAllText(Path.Combine(folder, "before"), baseText);
            File.WriteAllText(Path.Combine(folder, "yours"), teamText);

            // In .gitignore and .gitattributes, resolve a conflict by keeping both Quorum's lines and the team's. The team's lines come
            // last, so they take precedence.
            string[] unionFlag = path is ".gitignore" or ".gitattributes" ? ["--union"] : [];
            var conflicts = Git.Run(folder, ["merge-file", .. unionFlag, "quorum", "before", "yours"]);

            // Git's exit code counts the conflicts up to 127. Anything else is a failure.
            if (conflicts is null or < 0 or > 127)
            {
                throw new StageException(
                    $"git could not merge your edits of {path} with Quorum's, so nothing was changed.",
                    $"check that {ShellCommand.Of("git --version")} works, then {Advice.Rerun}");
            }

            return (File.ReadAllText(Path.Combine(folder, "quorum")), conflicts == 0);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
