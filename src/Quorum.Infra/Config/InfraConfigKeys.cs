using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Quorum.Infra.Config;

/// <summary>
/// A configuration key: a property of <see cref="InfraConfig"/>, named in camel case. Converts the property's value to and from text.
/// </summary>
internal sealed class InfraConfigKey(PropertyInfo property)
{
    private readonly Type type = property.PropertyType;

    public string Name { get; } = JsonNamingPolicy.CamelCase.ConvertName(property.Name);

    public bool Required { get; } = property.IsDefined(typeof(RequiredMemberAttribute));

    internal PropertyInfo Property => property;

    internal OptionAttribute Option { get; } = property.GetCustomAttribute<OptionAttribute>()!;

    /// <summary>A description of the format that the key's value must have.</summary>
    public string Right
    {
        get
        {
            if (type == typeof(int)) return "a whole number in digits";
            if (type == typeof(bool)) return "true or false";
            return Option.IsJson ? $"JSON such as {Option.Example}" : "text";
        }
    }

    public string Get(InfraConfig config) => property.GetValue(config) switch
    {
        var value when Option.IsJson => JsonOption.Write(value),
        bool flag => flag ? "true" : "false",
        IReadOnlyList<string> list => string.Join(',', list),
        var value => Convert.ToString(value, CultureInfo.InvariantCulture)!,
    };

    /// <returns>A copy of the configuration with the new value, or null when the text cannot be read.</returns>
    public InfraConfig? Set(InfraConfig config, string text)
    {
        var value = Parse(text);
        if (value is null) return null;

        var changed = config with { };
        property.SetValue(changed, value);
        return changed;
    }

    internal bool IsSetIn(InfraConfig config) => Get(config) != Get(InfraConfig.Defaults);

    private object? Parse(string text)
    {
        if (type == typeof(int))
            return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
        if (type == typeof(bool)) return bool.TryParse(text, out var flag) ? flag : null;
        if (type == typeof(string)) return text;
        if (Option.IsJson) return type == typeof(IReadOnlyList<string>) ? JsonOption.ReadList(text) : JsonOption.ReadMap(text);

        return text.Length == 0 ? Array.Empty<string>() : text.Split(',', StringSplitOptions.TrimEntries);
    }
}

internal static class InfraConfigKeys
{
    public static readonly IReadOnlyList<InfraConfigKey> All =
    [
        .. typeof(InfraConfig).GetProperties(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            .Where(property => property.IsDefined(typeof(OptionAttribute)))
            .Select(property => new InfraConfigKey(property)),
    ];

    internal static InfraConfigKey? Find(string name) => All.FirstOrDefault(key => key.Name == name);
}
