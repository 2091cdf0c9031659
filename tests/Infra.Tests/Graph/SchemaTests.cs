using System.Reflection;
using System.Text.Json;
using Pulumi;

namespace Infra.Tests.Graph;

/// <summary>
/// Names and types that the program uses, held against the provider's schema: Data/provider-schema.json is made from the TypeScript SDK of
/// the same provider, and from nothing that the stand-in for the .NET package is made from.
/// </summary>
public sealed class SchemaTests
{
    /// <summary>Resource's type token or nested type → argument → type, and whether it is required.</summary>
    private static readonly Dictionary<string, Dictionary<string, string>> Schema =
        JsonSerializer.Deserialize<Dictionary<string, Dictionary<string, string>>>(Configs.Data("provider-schema.json"))!;

    [Fact]
    public async Task Graph_EveryTypeAndInput_ExistsInTheProvidersSchema()
    {
        var graph = await KibanaAddressGraphTests.BalancerConfig.GraphAsync();
        Assert.Empty(graph.Resources.Where(resource => resource.Custom)
            .SelectMany(resource => Problems(resource.Inputs, resource.Type, resource.Name)));
    }

    /// <summary>The package the program is built with, real or not, has no inputs but the provider's, and all that are required; a stand-in
    /// may leave others out.</summary>
    [Fact]
    public void Classes_EveryResource_HasOnlyInputsThatTheSchemaNames()
    {
        foreach (var type in typeof(Pulumi.Aws.Ec2.Vpc).Assembly.GetExportedTypes())
        {
            var token = type.GetCustomAttributes().OfType<ResourceTypeAttribute>().FirstOrDefault()?.Type;
            if (token is null || !Schema.TryGetValue(token, out var inputs)) continue;
            var args = type.GetConstructors().Select(constructor => constructor.GetParameters()).First(each => each.Length == 3)[1]
                .ParameterType;
            var marked = args.GetMembers(BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance)
                .SelectMany(member => member.CustomAttributes).Where(data => data.AttributeType == typeof(InputAttribute))
                .ToDictionary(data => (string)data.ConstructorArguments[0].Value!, data => (bool)data.ConstructorArguments[1].Value!);
            Assert.Empty(marked.Keys.Except(inputs.Keys).Select(name => $"{token} has no {name}"));
            Assert.Equal(
                inputs.Where(input => input.Value.EndsWith(" required")).Select(input => input.Key).Order(StringComparer.Ordinal),
                marked.Where(input => input.Value).Select(input => input.Key).Order(StringComparer.Ordinal));
        }
    }

    private static IEnumerable<string> Problems(JsonElement value, string type, string path)
    {
        if (type.StartsWith("[]") && value.ValueKind == JsonValueKind.Array)
            return value.EnumerateArray().SelectMany(item => Problems(item, type[2..], path));
        if (type == "{}string" && value.ValueKind == JsonValueKind.Object)
            return value.EnumerateObject().SelectMany(member => Problems(member.Value, "string", $"{path}.{member.Name}"));
        if (Schema.TryGetValue(type, out var inputs) && value.ValueKind == JsonValueKind.Object)
            return inputs.Where(input => input.Value.EndsWith(" required") && !value.TryGetProperty(input.Key, out _))
                .Select(input => $"{path}.{input.Key} is required")
                .Concat(value.EnumerateObject().SelectMany(member => inputs.TryGetValue(member.Name, out var inner)
                    ? Problems(member.Value, inner.Split(' ')[0], $"{path}.{member.Name}")
                    : [$"{path}.{member.Name} is not in {type}"]));
        return (type, value.ValueKind) is ("string", JsonValueKind.String) or ("number", JsonValueKind.Number)
            or ("boolean", JsonValueKind.True or JsonValueKind.False) ? [] : [$"{path} is {value.ValueKind}, not {type}"];
    }
}
