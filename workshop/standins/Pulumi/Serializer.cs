using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;

namespace Pulumi;

/// <summary>
/// Turns arguments into what a mock gets to see: secrets unwrapped, every number a double, lists and objects immutable, what is not given
/// absent.
/// </summary>
internal static class Serializer
{
    private const BindingFlags Members = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly ConcurrentDictionary<MemberInfo, InputAttribute?> Inputs = new();

    /// <exception cref="RunException">A required argument is not given.</exception>
    public static async Task<ImmutableDictionary<string, object>> ArgsAsync(InputArgs args)
    {
        var inputs = ImmutableDictionary.CreateBuilder<string, object>();
        foreach (var member in args.GetType().GetMembers(Members))
        {
            if (Inputs.GetOrAdd(member, each => each.GetCustomAttribute<InputAttribute>()) is not { } input) continue;
            var value = member is FieldInfo field ? field.GetValue(args) : ((PropertyInfo)member).GetValue(args);
            if (await PlainAsync(value) is { } plain) inputs[input.Name] = plain;
            else if (input.IsRequired)
                throw new RunException($"[Input] {args.GetType()}.{input.Name} is required but was not given a value");
        }

        return inputs.ToImmutable();
    }

    private static async Task<object?> PlainAsync(object? value)
    {
        switch (value)
        {
            case null or string or bool or double: return value;
            case int number: return (double)number;
            case IOutput output: return await PlainAsync((await output.GetDataAsync()).Value);
            case InputArgs args: return await ArgsAsync(args);
            case IDictionary<string, string> map: return map.ToImmutableDictionary(pair => pair.Key, object (pair) => pair.Value);
            case IEnumerable list:
                var items = ImmutableArray.CreateBuilder<object>();
                foreach (var item in list) items.Add((await PlainAsync(item))!);
                return items.ToImmutable();
            default:
                // One of the package's enumerations, or a union.
                return value.ToString();
        }
    }
}
