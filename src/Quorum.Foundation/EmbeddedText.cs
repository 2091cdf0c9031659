using System.Reflection;

namespace Quorum.Foundation;

internal static class EmbeddedText
{
    /// <summary>Reads a text file that is embedded in the assembly.</summary>
    public static string ReadText(this Assembly assembly, string name)
    {
        using var reader = new StreamReader(assembly.GetManifestResourceStream(name)!);
        return reader.ReadToEnd();
    }
}
