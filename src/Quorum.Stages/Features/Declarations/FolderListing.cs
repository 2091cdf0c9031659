using System.IO.Enumeration;
using Quorum.Base.Input.Settings;
using Quorum.Base.Input.Text;
using Quorum.Foundation;

namespace Quorum.Features.Declarations;

/// <param name="Path">The path below <c>cluster/</c>, with slashes.</param>
/// <param name="Name">The file's name without its extension and profile.</param>
/// <param name="Profile">The profile that the file is for, or null if it is for all profiles.</param>
internal sealed record ListedFile(string Path, Kind Kind, string Name, string? Profile);

/// <summary>
/// Decides which files of <c>cluster/</c> are read. An unrecognized file is an error, because skipping it would treat its definition as
/// deleted. Only notes, files left by tools, and the files of other profiles are skipped.
/// </summary>
internal sealed class FolderListing(string folder, ProfileNames profiles, Findings findings)
{
    // The depth is limited because links can form a cycle.
    private const int MaxDepth = 4;

    private static readonly string[] Extensions = [".json", ".jsonc", ".yml", ".yaml"];

    private static readonly string[] NoteExtensions = [".md", ".markdown", ".rst", ".adoc"];

    private static readonly string[] NoteWords = ["README", "LICENSE", "LICENCE", "NOTICE", "NOTES", "TODO", "CHANGELOG", "CODEOWNERS"];

    private static readonly string[] ToolFilePatterns =
    [
        "*~", "#*#", ".#*", ".*.sw?", "*.kate-swp",
        "._*", ".DS_Store", "__MACOSX", "Thumbs.db", "desktop.ini", "*:Zone.Identifier", ".directory",
        ".git", ".gitkeep", ".keep", ".gitignore", ".gitattributes", ".editorconfig", ".idea", ".vs", ".vscode",
        ".prettierrc*", ".prettierignore", ".yamllint*", ".markdownlint*",
    ];

    // The extensions of backup files. For example, logs.json.bak is ignored if logs.json exists. If logs.json is missing, the backup is an
    // error, because it may be the real file under a wrong name.
    private static readonly string[] BackupExtensions = [".bak", ".orig", ".rej", ".old", ".save", ".tmp"];

    /// <param name="onlyForUsers">Whether to skip the files in subfolders that cannot be a misplaced <c>users.yml</c>.</param>
    public IReadOnlyList<ListedFile> Files(bool onlyForUsers = false)
    {
        var paths = FilesUnder("", depth: 1).Order(StringComparer.Ordinal).ToList();
        if (onlyForUsers) paths = paths.FindAll(path => !path.Contains('/') || MayBeMisplacedUsers(path, paths));

        var all = paths.Select(TryListFile).OfType<ListedFile>().ToList();
        foreach (var file in all) RefuseMisspeltProfile(file, all);

        var forThisRun = all.Where(file => profiles.Precedence(file.Profile) >= 0);
        return [.. forThisRun.GroupBy(file => (file.Kind, file.Name)).SelectMany(WithHighestPrecedence)];
    }

    public static void RefuseUnreadable(string path, Exception error, Findings findings) => findings.Refuse(
        path, null, $"cannot be read ({error.Message})", "check its permissions, or its target if it is a symbolic link");

    public static Remedy SeparateFilesRemedy(Kind kind) => $"put each {kind.Noun} into its own file, such as {kind.Folder}/NAME.yml";

    /// <summary>Beside a <c>users.yml</c>, a file such as <c>roles/users.yml</c> is taken for what its folder says.</summary>
    private static bool MayBeMisplacedUsers(string path, List<string> paths)
    {
        var hasUsersFile = paths.Exists(each => Path.ChangeExtension(each, null) == Kind.User.Folder);
        var isInKnownFolder = Kind.WithFiles.Any(kind => !kind.SharesOneFile && path.Split('/')[0] == kind.Folder);
        return path.Contains(Kind.User.Folder, StringComparison.OrdinalIgnoreCase) && !(hasUsersFile && isInKnownFolder);
    }

    private IEnumerable<ListedFile> WithHighestPrecedence(IEnumerable<ListedFile> variants)
    {
        var highest = variants.Max(file => profiles.Precedence(file.Profile));
        return variants.Where(file => profiles.Precedence(file.Profile) == highest);
    }

    private static bool IsOneOf(string[] patterns, string path) =>
        patterns.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, Path.GetFileName(path)));

    // Only a word in capitals may have an ending, because licenses.txt and notes.mustache are good names for definitions.
    private static bool HasNameOfNote(string path)
    {
        var name = Path.GetFileNameWithoutExtension(path);
        var isBareWord = NoteWords.Contains(name, StringComparer.OrdinalIgnoreCase) && !Kind.Script.IsPlainTextFile(path);
        return isBareWord || HasExtension(NoteExtensions, path) || NoteWords.Any(word => name.StartsWith(word, StringComparison.Ordinal));
    }

    private static bool HasExtension(string[] extensions, string path) =>
        extensions.Contains(Path.GetExtension(path), StringComparer.OrdinalIgnoreCase);

    private List<string> FilesUnder(string path, int depth)
    {
        try
        {
            var files = new List<string>();
            foreach (var entry in Directory.GetFileSystemEntries(Path.Combine(folder, path)))
            {
                var childPath = path + Path.GetFileName(entry);
                if (IsOneOf(ToolFilePatterns, childPath)) continue;

                if (Directory.Exists(entry) && depth < MaxDepth) files.AddRange(FilesUnder($"{childPath}/", depth + 1));
                else files.Add(childPath);
            }

            return files;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            RefuseUnreadable(path, error, findings);
            return [];
        }
    }

    /// <returns>Null if the file is skipped or refused.</returns>
    private ListedFile? TryListFile(string path)
    {
        var stem = Path.ChangeExtension(path, null);
        var isSource = HasExtension(Extensions, path);
        var isNote = !isSource && HasNameOfNote(path) && !HasExtension(Extensions, stem);
        if (isNote) return null;

        var isBackup = HasExtension(BackupExtensions, path) && File.Exists(Path.Combine(folder, stem));
        if (isBackup) return null;

        var profile = profiles.ProfileOf(stem);
        var withoutProfile = profile is null ? stem : stem[..^(profile.Length + 1)];
        var parts = withoutProfile.Split('/');
        var kind = Array.Find(Kind.WithFiles, each => each.Folder == parts[0] && parts.Length == DepthOf(each));
        if (kind is not null && (isSource || kind.IsPlainTextFile(path))) return new(path, kind, parts[^1], profile);

        findings.Refuse(path, null, "Quorum does not recognize this file's name or location", $"{RemedyForUnrecognized(path, parts)}");
        return null;
    }

    private static int DepthOf(Kind kind) => kind.SharesOneFile ? 1 : 2;

    private Remedy RemedyForUnrecognized(string path, string[] parts)
    {
        var plainTextKind = Array.Find(Kind.WithFiles, kind => kind.IsPlainTextFile(path));
        if (plainTextKind is null && !HasExtension(Extensions, path))
            return "end its name with .json, .jsonc, .yml or .yaml (.md for a note), or move it out of cluster/";

        var profileFolder = parts.SkipLast(1).FirstOrDefault(profiles.Known.Contains);
        if (profileFolder is not null)
        {
            var stem = string.Join('/', parts.Where(part => part != profileFolder));
            return $"name the file {stem}.{profileFolder}{Path.GetExtension(path)}, because profiles use a suffix instead of a folder";
        }

        if (plainTextKind is not null)
            return $"if it is a {plainTextKind.Noun}, move it to {plainTextKind.Folder}/; if it is a note, end its name with .md; "
                + "otherwise move it out of cluster/";

        if (parts is [var name] && Array.Find(Kind.WithFiles, kind => kind.Folder == name) is { } suggestion)
            return SeparateFilesRemedy(suggestion);

        var folders = Kind.WithFiles.Where(kind => !kind.SharesOneFile).Select(kind => $"{kind.Folder}/");
        return $"use one of these locations: settings.json, users.yml, {Words.List(folders)}";
    }

    private void RefuseMisspeltProfile(ListedFile file, List<ListedFile> all)
    {
        if (file.Profile is not null || Path.GetExtension(file.Name) is not ['.', .. var suffix]) return;

        // In logs.stagin.json, "stagin" may be a misspelt profile or just part of the name. Assume a typo only if logs.json also exists.
        var baseName = Path.GetFileNameWithoutExtension(file.Name);
        var hasUnsuffixedFile = all.Exists(other => other.Kind == file.Kind && other.Name == baseName);
        var suggestion = profiles.FindSynonymousProfile(suffix) ?? (hasUnsuffixedFile ? TypedText.Nearest(suffix, profiles.Known) : null);
        if (suggestion is null && !ProfileNames.IsEnvironmentName(suffix)) return;

        var problem = $"there is no profile {suffix}, so this file applies to all profiles, and its definition is named {file.Name}";
        Remedy remedy = suggestion is null ? $"the profiles are {Words.List(profiles.Known)}." : $"did you mean {suggestion}?";
        var nameToKeep = Path.ChangeExtension(file.Path, $"PROFILE{Path.GetExtension(file.Path)}");
        findings.Refuse(file.Path, null, problem, $"{remedy} To keep the name, give each profile a copy named {nameToKeep}");
    }
}
