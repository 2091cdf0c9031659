using System.ComponentModel.DataAnnotations;
using System.Reflection;

namespace Quorum.Settings;

/// <summary>Which values a parameter or a key takes.</summary>
/// <param name="Choices">Null when the values cannot be listed.</param>
public sealed record ValueForm(Type Type, IReadOnlyList<string>? Choices = null, (int Min, int Max)? Range = null)
{
    internal bool IsList => Type == typeof(IReadOnlyList<string>);

    internal static ValueForm Of(PropertyInfo property) => new(
        Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType,
        property.PropertyType.IsEnum
            ? [.. Enum.GetNames(property.PropertyType).Select(name => name.ToLowerInvariant())]
            : property.GetCustomAttribute<AllowedValuesAttribute>()?.Values.Select(value => $"{value}").ToList(),
        property.GetCustomAttribute<RangeAttribute>() is { Minimum: int min, Maximum: int max } ? (min, max) : null);

    /// <summary>The nearest number in the range; null when there is no range.</summary>
    internal string? Clamped(object? value) => Range is var (min, max) && value is int number ? $"{Math.Clamp(number, min, max)}" : null;
}
