using System.IO.Compression;
using System.Reflection;
using System.Xml.Linq;
using Nuke.Common;
using Quorum.Build;
using Quorum.Infra;
using Quorum.Infra.Config;

namespace Quorum.Workshop.Packing;

/// <summary>
/// Adds the descriptions of parameters, targets and options to the packages' XML documentation. An editor then shows the text of
/// <c>--help</c>, and no comment has to repeat it.
/// </summary>
internal static class ApiDocumentation
{
    public static void AddTo(string folder, string version)
    {
        foreach (var assembly in (Assembly[])[typeof(QuorumBuild).Assembly, typeof(InfraConfig).Assembly])
        {
            var name = assembly.GetName().Name;
            using var package = ZipFile.Open(Path.Combine(folder, $"{name}.{version}.nupkg"), ZipArchiveMode.Update);
            using var content = package.Entries.Single(entry => entry.Name == $"{name}.xml").Open();

            var document = XDocument.Load(content);
            Complete(document.Root!.Element("members")!, assembly);
            content.SetLength(0);
            document.Save(content);
        }
    }

    private static void Complete(XElement members, Assembly assembly)
    {
        var commented = members.Elements().Select(member => (string?)member.Attribute("name")).ToHashSet();
        foreach (var property in assembly.GetExportedTypes().SelectMany(type => type.GetProperties()))
        {
            var id = $"P:{property.DeclaringType!.FullName}.{property.Name}";
            if (property.DeclaringType.Assembly != assembly || DescriptionOf(property) is not { } description) continue;
            if (commented.Add(id)) members.Add(new XElement("member", new XAttribute("name", id), new XElement("summary", description)));
        }
    }

    private static string? DescriptionOf(PropertyInfo property)
    {
        if (property.GetCustomAttribute<ParameterAttribute>() is { } parameter) return parameter.Description;
        if (property.PropertyType != typeof(Target)) return property.GetCustomAttribute<OptionAttribute>()?.Description;

        var definition = DispatchProxy.Create<ITargetDefinition, RecordedDefinition>();
        var target = (Target)property.GetValue(new AllTargets())!;
        target(definition);
        return ((RecordedDefinition)definition).Description;
    }

    private sealed class AllTargets : QuorumBuild;

    /// <summary>Nuke shows a target's description only while the target is part of the run.</summary>
    internal class RecordedDefinition : DispatchProxy
    {
        public string? Description { get; private set; }

        protected override object Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            if (targetMethod?.Name == nameof(ITargetDefinition.Description)) Description = (string?)args![0];
            return this;
        }
    }
}
