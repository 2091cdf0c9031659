using System.ComponentModel;
using System.Globalization;
using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using Nuke.Common.Execution;

namespace Quorum.Build.Engine;

/// <summary>
/// Detects where the build runs, such as in a terminal or in GitHub Actions. Nuke's own detection loads every type of every loaded
/// assembly, which takes a quarter of its startup time. This class finds the same host types in the assembly metadata.
/// </summary>
internal sealed class HostFinder : TypeConverter
{
    /// <summary>Nuke requires each host X to have a static property IsRunningX.</summary>
    private const string GetterPrefix = "get_IsRunning";

    /// <summary>
    /// Starts Nuke without its slow host detection. When the Host parameter has a value, Nuke skips the detection and calls a type
    /// converter instead. This class is temporarily registered as that converter.
    /// </summary>
    /// <param name="variables">The environment as Nuke sees it.</param>
    public static void StartNuke(Dictionary<string, string> variables)
    {
        if (!variables.TryAdd(nameof(Host), "automatic")) return;

        var converter = TypeDescriptor.AddAttributes(typeof(Host), new TypeConverterAttribute(typeof(HostFinder)));
        _ = NukeBuild.Host;
        TypeDescriptor.RemoveProvider(converter, typeof(Host));

        // Make .NET forget that HostFinder was the type converter for Host during startup. Nuke 10.1 needs its original converter back to
        // generate the JSON schema of the build's parameters.
        TypeDescriptor.Refresh(typeof(Host));
        variables.Remove(nameof(Host));
    }

    public override object? ConvertFrom(ITypeDescriptorContext? context, CultureInfo? culture, object value)
    {
        var runningHosts = AppDomain.CurrentDomain.GetAssemblies()
            .Where(MayHaveHosts)
            .SelectMany(IsRunningGettersIn)
            .Where(IsRunningHost)
            .Select(getter => getter.DeclaringType!)
            .OrderBy(Rank);
        var host = runningHosts.FirstOrDefault(typeof(Terminal));
        var canAsk = !Console.IsInputRedirected && !Console.IsOutputRedirected;
        return host == typeof(Terminal) && !canAsk ? new Redirected() : Activator.CreateInstance(host, nonPublic: true);
    }

    private static bool MayHaveHosts(Assembly assembly)
    {
        if (assembly.IsDynamic || !File.Exists(assembly.Location)) return false;

        var nukeAssembly = typeof(Host).Assembly;
        return assembly == nukeAssembly || assembly.GetReferencedAssemblies().Any(name => name.Name == nukeAssembly.GetName().Name);
    }

    private static bool IsRunningHost(MethodBase getter)
    {
        var type = getter.DeclaringType!;
        var belongsToHost = type.IsPublic && type.IsSubclassOf(typeof(Host)) && getter.Name == GetterPrefix + type.Name;
        return belongsToHost && getter.Invoke(null, null) is true;
    }

    /// <summary>
    /// Returns a host type's priority in detection: CI servers first, then IDEs, then the terminal, which always matches.
    /// </summary>
    private static int Rank(Type host)
    {
        if (host == typeof(Terminal)) return 2;

        return host.IsSubclassOf(typeof(Terminal)) ? 1 : 0;
    }

    private static IEnumerable<MethodBase> IsRunningGettersIn(Assembly assembly)
    {
        using var image = new PEReader(File.OpenRead(assembly.Location));
        var metadata = image.GetMetadataReader();
        foreach (var method in metadata.MethodDefinitions)
        {
            var name = metadata.GetMethodDefinition(method).Name;
            if (metadata.StringComparer.StartsWith(name, GetterPrefix))
                yield return assembly.ManifestModule.ResolveMethod(MetadataTokens.GetToken(method))!;
        }
    }

    /// <summary>On its own host for a terminal, Nuke asks for a missing parameter, and crashes if there is no terminal.</summary>
    private sealed class Redirected : Host;
}
