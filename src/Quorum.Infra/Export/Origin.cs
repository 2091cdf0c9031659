using System.Collections;
using System.Reflection;
using Pulumi;
using Pulumi.Utilities;

namespace Quorum.Infra;

/// <summary>What a mock is not told of a value: which resources it comes from, and whether anything in it is secret.</summary>
internal sealed record Origin(object? Value, IReadOnlyCollection<Resource> Resources, bool IsSecret)
{
    private const BindingFlags Members = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    /// <summary>Of each argument, by its wire name.</summary>
    public static async Task<Dictionary<string, Origin>> OfArgsAsync(InputArgs args)
    {
        var origins = new Dictionary<string, Origin>();
        foreach (var member in args.GetType().GetMembers(Members))
        {
            // The attribute keeps its arguments to itself, so they are read from the metadata. A list has it on its field.
            var input = member.CustomAttributes.FirstOrDefault(data => data.AttributeType == typeof(InputAttribute));
            if (input?.ConstructorArguments[0].Value is string name)
                origins[name] = await OfAsync(member is FieldInfo field ? field.GetValue(args) : ((PropertyInfo)member).GetValue(args));
        }

        return origins;
    }

    public static async Task<Origin> OfAsync(object? value)
    {
        if (value is null or string) return new(value, [], false);
        var type = value.GetType();
        if (Argument(type, typeof(Input<>)) is { } input) return await CallAsync(nameof(OfInputAsync), input, value);
        if (Argument(type, typeof(Output<>)) is { } output) return await CallAsync(nameof(OfOutputAsync), output, value);
        if (Argument(type, typeof(Union<,>)) is not null) return await OfAsync(type.GetProperty("Value")!.GetValue(value));
        var parts = value is InputArgs args ? [.. (await OfArgsAsync(args)).Values] : new List<Origin>();
        if (value is IEnumerable items)
            foreach (var item in value is IDictionary map ? map.Values : items) parts.Add(await OfAsync(item));
        return new(value, [.. parts.SelectMany(part => part.Resources)], parts.Any(part => part.IsSecret));
    }

    private static Task<Origin> CallAsync(string method, Type argument, object value) =>
        (Task<Origin>)typeof(Origin).GetMethod(method, BindingFlags.Static | BindingFlags.NonPublic)!.MakeGenericMethod(argument)
            .Invoke(null, [value])!;

    private static Task<Origin> OfInputAsync<T>(Input<T> input) => OfOutputAsync(input.ToOutput());

    private static async Task<Origin> OfOutputAsync<T>(Output<T> output)
    {
        var inner = await OfAsync(await OutputUtilities.GetValueAsync(output));
        var resources = await OutputUtilities.GetDependenciesAsync(output);
        return new(inner.Value, [.. resources, .. inner.Resources], inner.IsSecret || await Output.IsSecretAsync(output));
    }

    private static Type? Argument(Type? type, Type open)
    {
        while (type is not null && !(type.IsGenericType && type.GetGenericTypeDefinition() == open)) type = type.BaseType;
        return type?.GetGenericArguments()[0];
    }
}
