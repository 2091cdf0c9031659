using System.Text.Json;

namespace Pulumi;

public sealed class Config(string name)
{
    private readonly Dictionary<string, string> values = Environment.GetEnvironmentVariable("PULUMI_CONFIG") is { Length: > 0 } json
        ? JsonSerializer.Deserialize<Dictionary<string, string>>(json)!
        : [];

    public string? Get(string key) => values.GetValueOrDefault($"{name}:{key}");
}
