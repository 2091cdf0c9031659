using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using Pulumi;
using Pulumi.Utilities;

namespace Quorum.Infra.Export;

/// <summary>
/// Describes a Pulumi value: which resources it depends on, and whether it contains a secret. Pulumi gives mocks neither fact.
/// </summary>
internal sealed record Origin(object? Value, IReadOnlyCollection<Resource> Resources, bool IsSecret)
{
    private const BindingFlags MemberFlags = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly ConcurrentDictionary<Type, (string Name, MemberInfo Member)[]> InputsByType = new();

    /// <summary>
    /// Returns each resource argument's dependencies and whether it is secret, keyed by the name that the provider receives.
    /// </summary>
    public static async Task<Dictionary<string, Origin>> OfArgsAsync(InputArgs args)
    {
        var origins = new Dictionary<string, Origin>();
        foreach (var (name, member) in InputsByType.GetOrAdd(args.GetType(), type => [.. InputsOf(type)]))
        {
            var value = member is FieldInfo field ? field.GetValue(args) : ((PropertyInfo)member).GetValue(args);
            origins[name] = await OfAsync(value);
        }

        return origins;
    }

    public static async Task<Origin> OfAsync(object? value)
    {
        if (value is null or string) return new(value, [], false);

        var type = value.GetType();
        if (GenericArgumentOf(type, typeof(Input<>)) is { } input)
            return await InvokeGenericAsync(nameof(OfInputAsync), input, value);
        if (GenericArgumentOf(type, typeof(Output<>)) is { } output)
            return await InvokeGenericAsync(nameof(OfOutputAsync), output, value);
        if (GenericArgumentOf(type, typeof(Union<,>)) is not null)
            return await OfAsync(type.GetProperty("Value")!.GetValue(value));

        var parts = await OfPartsAsync(value);
        return new(value, [.. parts.SelectMany(part => part.Resources)], parts.Any(part => part.IsSecret));
    }

    private static IEnumerable<(string Name, MemberInfo Member)> InputsOf(Type args)
    {
        foreach (var member in args.GetMembers(MemberFlags))
        {
            // Pulumi's [Input] attribute has no public property for the input's name, so read its constructor argument by reflection.
            // Fields are included, because list inputs have the attribute on their backing field.
            var input = member.CustomAttributes.FirstOrDefault(data => data.AttributeType == typeof(InputAttribute));
            if (input?.ConstructorArguments[0].Value is string name) yield return (name, member);
        }
    }

    private static async Task<List<Origin>> OfPartsAsync(object value)
    {
        var parts = new List<Origin>();
        if (value is InputArgs args)
        {
            var origins = await OfArgsAsync(args);
            parts.AddRange(origins.Values);
        }

        if (value is IEnumerable collection)
        {
            var items = value is IDictionary map ? map.Values : collection;
            foreach (var item in items) parts.Add(await OfAsync(item));
        }

        return parts;
    }

    private static Task<Origin> InvokeGenericAsync(string method, Type argument, object value)
    {
        var generic = typeof(Origin).GetMethod(method, BindingFlags.Static | BindingFlags.NonPublic)!;
        return (Task<Origin>)generic.MakeGenericMethod(argument).Invoke(null, [value])!;
    }

    private static Task<Origin> OfInputAsync<T>(Input<T> input) => OfOutputAsync(input.ToOutput());

    private static async Task<Origin> OfOutputAsync<T>(Output<T> output)
    {
        var inner = await OfAsync(await OutputUtilities.GetValueAsync(output));
        var resources = await OutputUtilities.GetDependenciesAsync(output);
        var isSecret = inner.IsSecret || await Output.IsSecretAsync(output);
        return new(inner.Value, [.. resources, .. inner.Resources], isSecret);
    }

    /// <summary>
    /// Returns the first generic argument of a type, such as <c>string</c> for <c>Output&lt;string&gt;</c>. Returns null unless the type
    /// is, or derives from, the generic type <paramref name="genericDefinition"/>.
    /// </summary>
    private static Type? GenericArgumentOf(Type? type, Type genericDefinition)
    {
        while (type is not null && !(type.IsGenericType && type.GetGenericTypeDefinition() == genericDefinition))
            type = type.BaseType;

        return type?.GetGenericArguments()[0];
    }
}
