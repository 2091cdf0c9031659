using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Quorum.Infra;

/// <summary>A property of <see cref="InfraConfig"/> in camel case. Turns the key's text into the value and back.</summary>
public sealed class InfraConfigKey(PropertyInfo property)
{
    private readonly Type type = property.PropertyType;

    public string Name { get; } = JsonNamingPolicy.CamelCase.ConvertName(property.Name);

    public bool Required { get; } = property.IsDefined(typeof(RequiredMemberAttribute));

    internal PropertyInfo Property => property;

    /// <summary>What a readable text looks like.</summary>
    public string Right => type == typeof(int) ? "a whole number in digits" : type == typeof(bool) ? "true or false" : "text";

    public string Get(InfraConfig config) => property.GetValue(config) switch
    {
        bool flag => flag ? "true" : "false",
        IReadOnlyList<string> list => string.Join(',', list),
        var value => Convert.ToString(value, CultureInfo.InvariantCulture)!,
    };

    /// <returns>The configuration with the value read; null when the text cannot be read.</returns>
    public InfraConfig? Set(InfraConfig config, string text)
    {
        object? value = type == typeof(int)
                ? int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null
            : type == typeof(bool) ? bool.TryParse(text, out var flag) ? flag : null
            : type == typeof(string) ? text
            : text.Length == 0 ? []
            : text.Split(',', StringSplitOptions.TrimEntries);
        if (value is null) return null;
        var changed = config with { };
        property.SetValue(changed, value);
        return changed;
    }
}

public static class InfraConfigKeys
{
    public static readonly IReadOnlyList<InfraConfigKey> All =
        [.. typeof(InfraConfig).GetProperties().Where(property => property.CanWrite).Select(property => new InfraConfigKey(property))];

    internal static InfraConfigKey? Find(string name) => All.FirstOrDefault(key => key.Name == name);
}
