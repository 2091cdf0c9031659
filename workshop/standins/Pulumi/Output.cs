using System.Collections.Immutable;

namespace Pulumi;

internal readonly record struct OutputData<T>(T Value, bool IsSecret, ImmutableHashSet<Resource> Resources);

/// <summary>An output, or an input that wraps one.</summary>
internal interface IOutput
{
    Task<OutputData<object?>> GetDataAsync();
}

public sealed class Output<T> : IOutput
{
    internal Output(Task<OutputData<T>> data) => Data = data;

    internal Task<OutputData<T>> Data { get; }

    public Output<R> Apply<R>(Func<T, R> func)
    {
        return new(ApplyAsync());

        async Task<OutputData<R>> ApplyAsync()
        {
            var data = await Data;
            return new(func(data.Value), data.IsSecret, data.Resources);
        }
    }

    async Task<OutputData<object?>> IOutput.GetDataAsync()
    {
        var data = await Data;
        return new(data.Value, data.IsSecret, data.Resources);
    }
}

public static class Output
{
    public static Output<T> Create<T>(T value) => new(Task.FromResult(new OutputData<T>(value, false, [])));

    public static Output<T> CreateSecret<T>(T value) => new(Task.FromResult(new OutputData<T>(value, true, [])));

    public static async Task<bool> IsSecretAsync<T>(Output<T> output) => (await output.Data).IsSecret;

    public static Output<ImmutableArray<T>> All<T>(IEnumerable<Output<T>> outputs) =>
        Join(outputs).Apply(values => values.Cast<T>().ToImmutableArray());

    public static Output<(T1, T2)> Tuple<T1, T2>(Output<T1> item1, Output<T2> item2) =>
        Join([item1, item2]).Apply(values => ((T1)values[0]!, (T2)values[1]!));

    public static Output<(T1, T2, T3)> Tuple<T1, T2, T3>(Output<T1> item1, Output<T2> item2, Output<T3> item3) =>
        Join([item1, item2, item3]).Apply(values => ((T1)values[0]!, (T2)values[1]!, (T3)values[2]!));

    private static Output<object?[]> Join(IEnumerable<IOutput> outputs)
    {
        return new(JoinAsync());

        async Task<OutputData<object?[]>> JoinAsync()
        {
            var all = await Task.WhenAll(outputs.Select(output => output.GetDataAsync()));
            return new([.. all.Select(data => data.Value)], all.Any(data => data.IsSecret), [.. all.SelectMany(data => data.Resources)]);
        }
    }
}
