using System.ComponentModel.DataAnnotations;
using System.Reflection;

namespace Quorum.Infra.Config;

// Validates each option against the attributes of its declaration.
internal static partial class InfraConfigValidator
{
    /// <summary>Returns the validation rules that are declared by attributes on the configuration keys.</summary>
    private static IEnumerable<Rule> CheckAttributes(InfraConfig config) => InfraConfigKeys.All
        .Where(key => key.IsSetIn(config))
        // masterVolumeSize is not validated if the cluster has no dedicated masters.
        .Where(key => key.Property.Name != nameof(config.MasterVolumeSize) || HasMasterGroup(config))
        .SelectMany(key => CheckAttributes(config, key));

    private static IEnumerable<Rule> CheckAttributes(InfraConfig config, InfraConfigKey key)
    {
        var value = key.Property.GetValue(config);
        var text = key.Get(config);
        if (key.Property.GetCustomAttribute<RangeAttribute>() is { } range)
            yield return new(range.IsValid(value), key.Name, text, $"a whole number from {range.Minimum} to {range.Maximum}");

        if (key.Property.GetCustomAttribute<AllowedValuesAttribute>() is { } allowed)
        {
            var choices = value is string
                ? string.Join(" or ", allowed.Values.Select(choice => $"\"{choice}\""))
                : $"one of {string.Join(", ", allowed.Values)}";
            yield return new(allowed.IsValid(value), key.Name, text, choices);
        }

        if (key.Property.GetCustomAttribute<MatchesAttribute>() is not { } pattern) yield break;

        foreach (var item in value as IReadOnlyList<string> ?? [text])
            yield return new(Matches(item, pattern.Pattern), key.Name, item, pattern.Expectation);
    }
}
