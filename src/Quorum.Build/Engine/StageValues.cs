using Quorum.Foundation;

namespace Quorum.Build;

/// <summary>What the targets of this run made, by type. Nothing else is remembered between them.</summary>
internal sealed class StageValues
{
    private readonly Dictionary<Type, object> _values = [];

    public void Keep(Type type, object value) => _values[type] = value;

    public T? Find<T>() where T : class => _values.GetValueOrDefault(typeof(T)) as T;

    /// <param name="target">The target that makes it.</param>
    /// <exception cref="StageException">The target was skipped.</exception>
    public T From<T>(string target) where T : class =>
        Find<T>() ?? throw new StageException($"{target} has not run in this build.", $"run it without --skip: ./build.sh {target}");
}
