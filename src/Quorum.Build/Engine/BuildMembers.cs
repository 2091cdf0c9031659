using System.ComponentModel;
using System.Reflection;
using Nuke.Common;
using Nuke.Common.CI.GitHubActions;
using Nuke.Common.IO;
using Nuke.Common.Tooling;
using Quorum.Settings;

namespace Quorum.Build;

/// <summary>Finds the targets and parameters of any build: in its class, its base classes and its components.</summary>
internal static class BuildMembers
{
    private const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    /// <summary>The engine asks for these by name.</summary>
    private static readonly BuildParameter[] Undeclared =
    [
        new("Strict", ParameterKind.Switch) { OfEngine = true },
        new("ShellCompletion", ParameterKind.Switch) { OfEngine = true },
        new("GenerateConfiguration", ParameterKind.Text) { OfEngine = true },
    ];

    public static BuildShape ShapeOf(Type build) => ShapeOf(build, _ => true);

    /// <summary>Without what Quorum and the engine bring along.</summary>
    public static BuildShape TeamsPartOf(Type build) =>
        ShapeOf(build, type => type.Assembly.GetName().Name is not ("Quorum.Build" or "Quorum.Workshop" or "Nuke.Build"));

    private static BuildShape ShapeOf(Type build, Func<Type, bool> counts)
    {
        var members = Classes(build).Concat(build.GetInterfaces()).Where(counts).SelectMany(type => type.GetMembers(Declared)).ToList();
        var targets = members.OfType<PropertyInfo>()
            .Where(property => property.PropertyType == typeof(Target))
            // An explicit implementation is named IPlan.Plan.
            .Select(property => property.Name.Split('.')[^1]);
        var parameters = members.Where(member => member is FieldInfo or PropertyInfo && member.IsDefined(typeof(ParameterAttribute)))
            .Select(Describe);
        return new([.. targets.Distinct()], [.. parameters.Concat(Undeclared).DistinctBy(parameter => parameter.Name)]);
    }

    private static IEnumerable<Type> Classes(Type? type) => type is null ? [] : [type, .. Classes(type.BaseType)];

    private static BuildParameter Describe(MemberInfo member)
    {
        var attribute = member.GetCustomAttribute<ParameterAttribute>()!;
        var name = member.DeclaringType!.GetCustomAttribute<ParameterPrefixAttribute>()?.Prefix + (attribute.Name ?? member.Name);
        var type = member is FieldInfo field ? field.FieldType : ((PropertyInfo)member).PropertyType;
        var item = type.GetElementType() ?? Nullable.GetUnderlyingType(type) ?? type;
        var kind = member.GetCustomAttribute<ReadAsAttribute>()?.Kind ?? (
            name is BuildShape.Target or BuildShape.Skip or BuildShape.Profile ? ParameterKind.Names
            : type.IsArray ? ParameterKind.Array
            : item == typeof(bool) ? ParameterKind.Switch
            : ParameterKind.Text);
        // An attribute such as [Solution] makes its value in a way of its own.
        var isConverted = item != typeof(string) && attribute.GetType() == typeof(ParameterAttribute);
        return new(name, kind)
        {
            Description = attribute.Description,
            IsListed = attribute.List,
            Form = isConverted ? new(item, Choices(item)) : new(typeof(string)),
            Flaw = text => isConverted ? Flaw(item, text) : null,
            Separator = attribute.Separator is [var separator] ? separator : null,
            IsSecret = member.IsDefined(typeof(SecretAttribute)),
            IsPath = item.IsAssignableTo(typeof(IAbsolutePathHolder)),
            Follows = member.GetCustomAttribute<FollowsAttribute>()?.Target,
            OfEngine = member.DeclaringType == typeof(NukeBuild),
        };
    }

    private static string? Flaw(Type type, string text)
    {
        if (Choices(type) is { } choices)
            return choices.Contains(text, StringComparer.OrdinalIgnoreCase) ? null : $"expected one of {string.Join(", ", choices)}";
        try
        {
            if (TypeDescriptor.GetConverter(type).ConvertFromInvariantString(text) is not null) return null;
        }
        catch (Exception)
        {
            // A converter may throw anything, and its message may quote a secret.
        }

        return type == typeof(int) || type == typeof(long) ? "expected a whole number in digits" : $"expected a value of type {type.Name}";
    }

    // By name, because the converters take any number for an enum, and make the engine's only host.
    private static string[]? Choices(Type type) => type switch
    {
        { IsEnum: true } when !type.IsDefined(typeof(FlagsAttribute)) => [.. Enum.GetNames(type).Select(name => name.ToLowerInvariant())],
        _ when type.IsSubclassOf(typeof(Enumeration)) =>
            [.. type.GetFields(BindingFlags.Public | BindingFlags.Static).Select(field => field.Name)],
        _ when type == typeof(Host) =>
        [
            .. new[] { type, typeof(GitHubActions) }.SelectMany(known => known.Assembly.GetExportedTypes())
                .Where(host => host.IsSubclassOf(type))
                .Select(host => host.Name)
                .Order(StringComparer.Ordinal),
        ],
        _ => null,
    };
}
