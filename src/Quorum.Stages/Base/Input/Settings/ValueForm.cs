using System.ComponentModel.DataAnnotations;
using System.Reflection;

namespace Quorum.Base.Input.Settings;

/// <summary>The type and the allowed values of a parameter or an option.</summary>
/// <param name="Choices">Null when the values cannot be listed.</param>
internal sealed record ValueForm(Type Type, IReadOnlyList<string>? Choices = null, (int Min, int Max)? Range = null)
{
    internal bool IsList => Type == typeof(IReadOnlyList<string>);

    internal static ValueForm Of(PropertyInfo property)
    {
        var type = Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType;
        return new(type, ChoicesOf(property), RangeOf(property));
    }

    private static List<string>? ChoicesOf(PropertyInfo property)
    {
        var type = property.PropertyType;
        if (type.IsEnum) return [.. Enum.GetNames(type).Select(name => name.ToLowerInvariant())];

        var allowed = property.GetCustomAttribute<AllowedValuesAttribute>();
        return allowed?.Values.Select(value => $"{value}").ToList();
    }

    private static (int Min, int Max)? RangeOf(PropertyInfo property)
    {
        var range = property.GetCustomAttribute<RangeAttribute>();
        return range is { Minimum: int min, Maximum: int max } ? (min, max) : null;
    }
}
