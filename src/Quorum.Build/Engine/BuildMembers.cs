using System.ComponentModel;
using System.Reflection;
using Nuke.Common.CI.GitHubActions;
using Nuke.Common.IO;
using Nuke.Common.Tooling;
using Quorum.Base.Input.Settings;

namespace Quorum.Build.Engine;

/// <summary>Finds the targets and parameters of a build: in its class, its base classes and its components.</summary>
internal static class BuildMembers
{
    private const BindingFlags DeclaredMemberFlags = BindingFlags.Public | BindingFlags.NonPublic
        | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    /// <summary>Parameters that Nuke looks up by name, although no field or property of the build declares them.</summary>
    private static readonly BuildParameter[] UndeclaredParameters =
    [
        new("Strict", ParameterKind.Switch) { OfEngine = true },
        new("ShellCompletion", ParameterKind.Switch) { OfEngine = true },
        new("GenerateConfiguration", ParameterKind.Text) { OfEngine = true },
    ];

    /// <summary>Options that the stages read, although a build with only some stages lacks the interfaces that declare them.</summary>
    private static readonly MemberInfo[] StageOptions =
        [typeof(IDestroy).GetProperty(nameof(IDestroy.Confirm))!, typeof(IInspect).GetProperty(nameof(IInspect.Json))!];

    public static BuildShape ShapeOf(Type build) => ShapeOf(build, _ => true);

    /// <summary>Returns the targets and parameters that the team has added, without those of Quorum and Nuke.</summary>
    public static BuildShape CustomMembersOf(Type build) => ShapeOf(build, IsTeamDefined);

    public static bool IsTeamDefined(Type type) =>
        type.Assembly.GetName().Name is not ("Quorum.Build" or "Quorum.Workshop" or "Nuke.Build");

    private static BuildShape ShapeOf(Type build, Func<Type, bool> includesType)
    {
        var types = ClassHierarchy(build).Concat(build.GetInterfaces()).Where(includesType);
        var members = types.SelectMany(type => type.GetMembers(DeclaredMemberFlags)).ToList();
        if (types.Contains(typeof(IStage))) members.AddRange(StageOptions);

        var targets = members.OfType<PropertyInfo>()
            .Where(property => property.PropertyType == typeof(Target))
            // Drop the interface prefix from the name of an explicit interface implementation, such as IPlan.Plan.
            .Select(property => property.Name.Split('.')[^1])
            .Distinct();
        var parameters = members.Where(IsParameter)
            .Select(Describe)
            .Concat(UndeclaredParameters)
            .GroupBy(parameter => parameter.Name, (_, same) => same.First() with { IsOfTheTeam = same.All(each => each.IsOfTheTeam) });
        return new([.. targets], [.. parameters]);
    }

    private static IEnumerable<Type> ClassHierarchy(Type? type) => type is null ? [] : [type, .. ClassHierarchy(type.BaseType)];

    private static bool IsParameter(MemberInfo member) =>
        member is FieldInfo or PropertyInfo && member.IsDefined(typeof(ParameterAttribute));

    private static BuildParameter Describe(MemberInfo member)
    {
        var attribute = member.GetCustomAttribute<ParameterAttribute>()!;
        var prefix = member.DeclaringType!.GetCustomAttribute<ParameterPrefixAttribute>()?.Prefix;
        var name = prefix + (attribute.Name ?? member.Name);

        var type = member is FieldInfo field ? field.FieldType : ((PropertyInfo)member).PropertyType;
        var itemType = type.GetElementType() ?? Nullable.GetUnderlyingType(type) ?? type;
        var kind = member.GetCustomAttribute<ReadAsAttribute>()?.Kind ?? KindOf(name, type, itemType);

        // An attribute such as [Solution] creates its value itself, without a type converter.
        var usesTypeConverter = itemType != typeof(string) && attribute.GetType() == typeof(ParameterAttribute);
        var format = usesTypeConverter ? new ValueForm(itemType, Choices(itemType)) : new ValueForm(typeof(string));
        char? separator = attribute.Separator is [var only] ? only : null;

        return new(name, kind)
        {
            Description = attribute.Description,
            IsListed = attribute.List,
            Form = format,
            Flaw = usesTypeConverter ? text => ValidateValue(itemType, text) : _ => null,
            Separator = separator,
            IsSecret = member.IsDefined(typeof(SecretAttribute)),
            IsPath = itemType.IsAssignableTo(typeof(IAbsolutePathHolder)),
            Follows = member.GetCustomAttribute<FollowsAttribute>()?.Target,
            IsOfTheTeam = IsTeamDefined(member.DeclaringType!),
            OfEngine = member.DeclaringType == typeof(NukeBuild),
            IsOfSomeTargets = member.Module == typeof(IStage).Module && member.DeclaringType != typeof(IClusterParameters),
        };
    }

    private static ParameterKind KindOf(string name, Type type, Type itemType)
    {
        if (name is BuildShape.Target or BuildShape.Skip or BuildShape.Profile) return ParameterKind.Names;
        if (type.IsArray) return ParameterKind.Array;

        return itemType == typeof(bool) ? ParameterKind.Switch : ParameterKind.Text;
    }

    private static string? ValidateValue(Type type, string text)
    {
        if (Choices(type) is { } choices)
        {
            var isChoice = choices.Contains(text, StringComparer.OrdinalIgnoreCase);
            return isChoice ? null : $"expected one of {string.Join(", ", choices)}";
        }

        if (CanConvert(type, text)) return null;

        var isWholeNumber = type == typeof(int) || type == typeof(long);
        return isWholeNumber ? "expected a whole number in digits" : $"expected a value of type {type.Name}";
    }

    private static bool CanConvert(Type type, string text)
    {
        try
        {
            return TypeDescriptor.GetConverter(type).ConvertFromInvariantString(text) is not null;
        }
        catch (Exception)
        {
            // Ignore the exception. A type converter can throw any type of exception, and the message may contain a secret.
            return false;
        }
    }

    /// <summary>Returns the allowed values of a parameter whose type is an enum, a Nuke <c>Enumeration</c> or Nuke's <c>Host</c>.</summary>
    /// <remarks>
    /// A test conversion cannot validate such a value. Converting to an enum accepts any number, and converting to <c>Host</c> creates
    /// Nuke's global host object as a side effect.
    /// </remarks>
    private static string[]? Choices(Type type)
    {
        if (type.IsEnum && !type.IsDefined(typeof(FlagsAttribute)))
            return [.. Enum.GetNames(type).Select(name => name.ToLowerInvariant())];

        if (type.IsSubclassOf(typeof(Enumeration)))
            return [.. type.GetFields(BindingFlags.Public | BindingFlags.Static).Select(field => field.Name)];

        return type == typeof(Host) ? HostNames() : null;
    }

    private static string[] HostNames()
    {
        Assembly[] assemblies = [typeof(Host).Assembly, typeof(GitHubActions).Assembly];
        var hosts = assemblies.SelectMany(assembly => assembly.GetExportedTypes())
            .Where(type => type.IsSubclassOf(typeof(Host)));
        return [.. hosts.Select(host => host.Name).Order(StringComparer.Ordinal)];
    }
}
