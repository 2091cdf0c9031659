using Quorum.Infra;

namespace Infra.Tests;

internal static class Examples
{
    /// <summary>Sets a key to its declared example, or a switch to true, and so the keys that it needs.</summary>
    public static InfraConfig WithExample(this InfraConfig config, InfraConfigKey key)
    {
        var example = (key.Option.Example ?? "true").Replace("123456789012", config.AccountId).Replace("eu-central-1", config.Region);
        return key.Set(config.WithNeedsOf(key), example) ?? throw new InvalidOperationException($"{key.Name} has no example");
    }

    public static InfraConfig WithNeedsOf(this InfraConfig config, InfraConfigKey key) =>
        key.Option.Needs is { } needed ? config.WithExample(InfraConfigKeys.Find(needed)!) : config;
}
