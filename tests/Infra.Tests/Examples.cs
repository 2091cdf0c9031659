using Quorum.Infra;
using Quorum.Infra.Config;

namespace Infra.Tests;

internal static class Examples
{
    /// <summary>Non-default values for the string options that have a default but no example.</summary>
    private static readonly Dictionary<string, string> NonDefaultValues =
        new() { ["bastionInstanceType"] = "t3.small", ["instanceType"] = "m6i.xlarge", ["natGateways"] = "one" };

    /// <summary>Sets a key to its declared example, or to true if it is a switch. Also sets the keys that it depends on.</summary>
    public static InfraConfig WithExample(this InfraConfig config, InfraConfigKey key)
    {
        var example = (key.Option.Example ?? "true").Replace("123456789012", config.AccountId).Replace("eu-central-1", config.Region);
        return key.Set(config.WithPrerequisitesOf(key), example) ?? throw new InvalidOperationException($"{key.Name} has no example");
    }

    public static InfraConfig WithPrerequisitesOf(this InfraConfig config, InfraConfigKey key) =>
        key.Option.RequiresKey is { } needed ? config.WithExample(InfraConfigKeys.Find(needed)!) : config;

    /// <summary>Changes one option, if it is a switch or a number or has an example. The result may be invalid.</summary>
    public static InfraConfig? WithAnotherValue(this InfraConfig config, InfraConfigKey key) => key.Get(config) switch
    {
        "true" => key.Set(config, "false"),
        "false" => key.Set(config, "true"),
        _ when key.Option.Example is not null => config.WithExample(key),
        var text when int.TryParse(text, out var number) => key.Set(config, $"{2 * number}"),
        var text => key.Set(config, NonDefaultValues.GetValueOrDefault(key.Name, text)),
    };
}
