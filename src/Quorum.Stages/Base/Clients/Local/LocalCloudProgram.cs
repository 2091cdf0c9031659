using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;

namespace Quorum.Base.Clients.Local;

/// <summary>The compiled program of the embedded AWS.</summary>
internal static class LocalCloudProgram
{
    public const string FileName = "Quorum.LocalCloud.dll";

    /// <summary>The path of the program, which Quorum.Build.targets copies into the build's output folder.</summary>
    public static string Location { get; } = Path.Combine(AppContext.BaseDirectory, "localcloud", FileName);

    /// <summary>
    /// Returns whether the running process has different code from the program on disk. It compares module ids because, unlike the version
    /// number, they change whenever the code changes.
    /// </summary>
    public static bool DiffersFromRunning(string programFile, LocalCloudHealth running)
    {
        if (!File.Exists(programFile)) return false;
        if (running.Modules is null) return true;

        var folder = Path.GetDirectoryName(programFile)!;
        return running.Modules.Any(module => ModuleIdOf(Path.Combine(folder, module.Name)) != module.Id);
    }

    private static Guid? ModuleIdOf(string file)
    {
        if (!File.Exists(file)) return null;

        using var image = new PEReader(File.OpenRead(file));
        var metadata = image.GetMetadataReader();
        return metadata.GetGuid(metadata.GetModuleDefinition().Mvid);
    }
}
