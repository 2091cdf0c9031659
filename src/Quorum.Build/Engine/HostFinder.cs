using System.ComponentModel;
using System.Globalization;
using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using Nuke.Common;
using Nuke.Common.Execution;

namespace Quorum.Build;

/// <summary>
/// Finds out where the build runs: in a terminal, in GitHub Actions, … The engine does that by loading every type of every loaded assembly,
/// which takes a quarter of its start. This asks the same hosts, but finds them in the metadata.
/// </summary>
internal sealed class HostFinder : TypeConverter
{
    /// <summary>The engine requires each host X to have a static property IsRunningX.</summary>
    private const string Getter = "get_IsRunning";

    /// <summary>The engine skips its search when its parameter Host has a value, which it hands to a converter.</summary>
    /// <param name="variables">The environment as the engine sees it.</param>
    public static void StartEngine(Dictionary<string, string> variables)
    {
        if (!variables.TryAdd(nameof(Host), "automatic")) return;
        var converter = TypeDescriptor.AddAttributes(typeof(Host), new TypeConverterAttribute(typeof(HostFinder)));
        _ = NukeBuild.Host;
        TypeDescriptor.RemoveProvider(converter, typeof(Host));
        // The runtime has cached this converter. Nuke 10.1 needs its own again, or it cannot make its schema.
        TypeDescriptor.Refresh(typeof(Host));
        variables.Remove(nameof(Host));
    }

    public override object? ConvertFrom(ITypeDescriptorContext? context, CultureInfo? culture, object value)
    {
        var engine = typeof(Host).Assembly;
        var running = from assembly in AppDomain.CurrentDomain.GetAssemblies()
                      where !assembly.IsDynamic && File.Exists(assembly.Location)
                      where assembly == engine || assembly.GetReferencedAssemblies().Any(name => name.Name == engine.GetName().Name)
                      from getter in GettersIn(assembly)
                      let type = getter.DeclaringType!
                      where type.IsPublic && type.IsSubclassOf(typeof(Host)) && getter.Name == Getter + type.Name
                      where getter.Invoke(null, null) is true
                      // A build server before an IDE, and that before the plain terminal, which always runs.
                      orderby type == typeof(Terminal) ? 2 : type.IsSubclassOf(typeof(Terminal)) ? 1 : 0
                      select type;
        return Activator.CreateInstance(running.FirstOrDefault(typeof(Terminal)), nonPublic: true);
    }

    private static IEnumerable<MethodBase> GettersIn(Assembly assembly)
    {
        using var image = new PEReader(File.OpenRead(assembly.Location));
        var metadata = image.GetMetadataReader();
        foreach (var method in metadata.MethodDefinitions)
            if (metadata.StringComparer.StartsWith(metadata.GetMethodDefinition(method).Name, Getter))
                yield return assembly.ManifestModule.ResolveMethod(MetadataTokens.GetToken(method))!;
    }
}
