using Quorum.Foundation;

namespace Quorum.Pipeline;

/// <summary>What the commands of this run made, by type. Nothing else is remembered between them.</summary>
internal sealed class StageValues
{
    private readonly Dictionary<Type, object?> _values = [];

    public object? this[Type type]
    {
        set => _values[type] = value;
    }

    public T Keep<T>(T value) where T : class => (T)(this[typeof(T)] = value);

    public T? Find<T>() where T : class => _values.GetValueOrDefault(typeof(T)) as T;

    /// <param name="target">The target that makes it.</param>
    /// <exception cref="StageException">The target was skipped.</exception>
    public T From<T>(string target) where T : class =>
        Find<T>() ?? throw new StageException($"{target} has not run in this build.", $"run it without --skip: {Advice.To(target)}");
}
