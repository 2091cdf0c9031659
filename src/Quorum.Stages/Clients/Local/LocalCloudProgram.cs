using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using Quorum.Local;

namespace Quorum.Clients.Local;

/// <summary>The built program of the embedded AWS.</summary>
internal static class LocalCloudProgram
{
    public const string FileName = "Quorum.LocalCloud.dll";

    /// <summary>Quorum.Build.targets copies it beside the build.</summary>
    public static string Location { get; } = Path.Combine(AppContext.BaseDirectory, "localcloud", FileName);

    /// <summary>
    /// Tells whether a process runs other code than this file. The version number cannot tell, but the compiler derives
    /// each module's id from its content.
    /// </summary>
    public static bool Differs(string programFile, LocalCloudHealth running)
    {
        if (!File.Exists(programFile)) return false;
        if (running.Modules is null) return true;

        var folder = Path.GetDirectoryName(programFile)!;
        return running.Modules.Any(module => IdOf(Path.Combine(folder, module.Name)) != module.Id);
    }

    private static Guid? IdOf(string file)
    {
        if (!File.Exists(file)) return null;

        using var image = new PEReader(File.OpenRead(file));
        var metadata = image.GetMetadataReader();
        return metadata.GetGuid(metadata.GetModuleDefinition().Mvid);
    }
}
