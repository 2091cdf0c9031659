namespace Quorum.Tests.Features.Images;

/// <summary>Finds the checkout that these tests were built from.</summary>
internal static class Repository
{
    public static string Root { get; } = Find();

    public static string ImageFolder => Path.Combine(Root, "images", "elasticsearch");

    /// <summary>The built file of a project below src or simulator, in the configuration of these tests.</summary>
    public static string ProgramFile(string project)
    {
        var configuration = new DirectoryInfo(AppContext.BaseDirectory).Name;
        var floor = Directory.Exists(Path.Combine(Root, "simulator", project)) ? "simulator" : "src";
        return Path.Combine(Root, floor, project, "bin", configuration, $"{project}.dll");
    }

    private static string Find()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (folder is not null && !File.Exists(Path.Combine(folder.FullName, "Quorum.slnx"))) folder = folder.Parent;
        return folder?.FullName ?? throw new InvalidOperationException("no Quorum.slnx above the test program");
    }
}
