using Quorum.Foundation;

namespace Quorum.Workshop.Packing;

/// <summary>
/// Creates a repository with <c>dotnet new quorum</c> and copies this clone's packages into it. The repository then needs neither this
/// clone nor a feed with Quorum's packages.
/// </summary>
internal sealed class NewRepository
{
    private readonly string _root;

    /// <exception cref="InputException">The folder is not specified, is not empty, or is inside this clone.</exception>
    public NewRepository(string root, string? folder)
    {
        _root = root;
        Folder = Path.TrimEndingDirectorySeparator(Path.GetFullPath(folder ?? "."));
        var expected = folder is null ? "must be set, e.g. --new-folder ../search"
            : $"{Folder}{Path.DirectorySeparatorChar}".StartsWith($"{root}{Path.DirectorySeparatorChar}", StringComparison.Ordinal)
                ? "a folder outside this clone, e.g. ../search"
            : File.Exists(Folder) || HasFiles ? "a new or empty folder"
            : null;
        if (expected is not null) throw new InputException([new(nameof(IPack.NewFolder), folder ?? "", expected)]);
    }

    public string Folder { get; }

    private bool HasFiles =>
        Directory.Exists(Folder) && Directory.EnumerateFileSystemEntries(Folder).Any(entry => Path.GetFileName(entry) != ".git");

    /// <returns>The packages' version.</returns>
    public async Task<string> CreateAsync(IProgress<StageProgress> progress)
    {
        var feed = Path.Combine(Folder, ".nuke", "packages");
        progress.Report(new("packages", "packing"));
        var version = await new Packages(_root).PackAsync(feed, release: null);
        progress.Report(new("repository", "writing"));
        // Use a temporary template cache (hive), so that the user's installed templates do not change.
        var hive = Directory.CreateTempSubdirectory("quorum-new-").FullName;
        var template = Path.Combine(feed, $"Quorum.Templates.{version}.nupkg");
        try
        {
            await DotNet.RunOrThrowAsync(_root, "new", "install", template, "--debug:custom-hive", hive);
            await DotNet.RunOrThrowAsync(_root, "new", "quorum", "--output", Folder, "--no-update-check", "--debug:custom-hive", hive);
            return version;
        }
        finally
        {
            Directory.Delete(hive, recursive: true);
        }
    }
}
