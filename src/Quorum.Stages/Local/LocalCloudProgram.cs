using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using Quorum.Settings;

namespace Quorum.Local;

/// <summary>The built program of the embedded AWS.</summary>
internal static class LocalCloudProgram
{
    public const string FileName = "Quorum.LocalCloud.dll";

    /// <returns>Its path; the file is missing when it is not built.</returns>
    public static string Find(QuorumSettings settings)
    {
        var folder = Path.Combine(settings.Root, "src", "Quorum.LocalCloud", "bin");
        var built = Directory.Exists(folder)
            ? Directory.EnumerateFiles(folder, FileName, SearchOption.AllDirectories).MaxBy(File.GetLastWriteTimeUtc)
            : null;
        return built ?? Path.Combine(folder, FileName);
    }

    /// <summary>
    /// Whether a process runs other code than this file. The version number cannot tell, but the compiler derives each module's id from its
    /// content.
    /// </summary>
    public static bool Differs(string programFile, LocalCloudHealth running) => File.Exists(programFile)
        && (running.Modules is null
            || running.Modules.Any(module => IdOf(Path.Combine(Path.GetDirectoryName(programFile)!, module.Name)) != module.Id));

    private static Guid? IdOf(string file)
    {
        if (!File.Exists(file)) return null;
        using var image = new PEReader(File.OpenRead(file));
        var metadata = image.GetMetadataReader();
        return metadata.GetGuid(metadata.GetModuleDefinition().Mvid);
    }
}
