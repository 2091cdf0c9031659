using System.Collections;
using System.Collections.Immutable;

namespace Pulumi;

public class Input<T> : IOutput
{
    private readonly Output<T>? output;

    private protected Input(Output<T>? output) => this.output = output;

    private protected virtual Output<T> Value => output!;

    Task<OutputData<object?>> IOutput.GetDataAsync() => ((IOutput)Value).GetDataAsync();

    public static implicit operator Input<T>(T value) => new(Output.Create(value));

    public static implicit operator Input<T>(Output<T> value) => new(value);

    public static implicit operator Output<T>(Input<T> input) => input.Value;
}

public static class InputExtensions
{
    public static Output<T> ToOutput<T>(this Input<T>? input) => input is null ? Output.Create(default(T)!) : input;
}

public sealed class InputList<T>() : Input<ImmutableArray<T>>(null), IEnumerable
{
    private readonly List<Output<T>> items = [];

    private protected override Output<ImmutableArray<T>> Value => Output.All(items);

    public void Add(params Input<T>[] inputs) => items.AddRange(inputs.Select(input => input.ToOutput()));

    /// <summary>Only there for collection initialisers, as in the real type.</summary>
    IEnumerator IEnumerable.GetEnumerator() => throw new NotSupportedException($"A {GetType()} cannot be synchronously enumerated.");

    public static implicit operator InputList<T>(T value) => [value];

    public static implicit operator InputList<T>(Output<T> value) => [value];

    public static implicit operator InputList<T>(Output<T>[] values) => [.. values.Select(value => (Input<T>)value)];
}

public sealed class InputMap<V> : Input<ImmutableDictionary<string, V>>
{
    private InputMap(ImmutableDictionary<string, V> values) : base(Output.Create(values)) { }

    public static implicit operator InputMap<V>(Dictionary<string, V> values) => new(values.ToImmutableDictionary());
}

/// <summary>A value of the first type: nobody gives one of the second.</summary>
public readonly struct Union<T0, T1>
{
    internal Union(T0 value) => Value = value;

    public object? Value { get; }

    public override string ToString() => $"{Value}";
}

public sealed class InputUnion<T0, T1> : Input<Union<T0, T1>>
{
    private InputUnion(Output<Union<T0, T1>> value) : base(value) { }

    public static implicit operator InputUnion<T0, T1>(T0 value) => Output.Create(value);

    public static implicit operator InputUnion<T0, T1>(Output<T0> value) => new(value.Apply(first => new Union<T0, T1>(first)));
}
