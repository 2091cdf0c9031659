using Quorum.LocalCloud.Foundation;
using Quorum.Models.Kernel;

namespace Quorum.LocalCloud.Ssm;

/// <summary>
/// Simulates Parameter Store's eventual consistency. For a while after a create, an overwrite or a delete, a read may return an earlier
/// state, even if a previous read has returned the new one. Writes always act on the latest state.
/// </summary>
/// <param name="lag">How long a replaced state can still be returned.</param>
/// <param name="random">Picks the state for each read. If null, every read gets the oldest possible state.</param>
internal sealed class StaleReads(World world, TimeSpan lag, SeededRandom? random = null)
{
    private readonly Dictionary<string, List<(Parameter? State, DateTimeOffset Until)>> _previousValues = [];

    public Predicate<string> Affects { get; init; } = _ => true;

    /// <summary>The number of reads that got an earlier state.</summary>
    public int Count { get; private set; }

    /// <summary>The names of the changed parameters, including deleted ones, which a listing may still show.</summary>
    public IEnumerable<string> Names => _previousValues.Keys;

    /// <param name="previousState">Null if the parameter did not exist.</param>
    public void RecordChange(string name, Parameter? previousState)
    {
        if (!Affects(name)) return;

        _previousValues.TryAdd(name, []);
        _previousValues[name].Add((previousState, world.UtcNow + lag));
    }

    public Parameter? Read(string name, Parameter? latest)
    {
        if (!_previousValues.TryGetValue(name, out var states)) return latest;

        states.RemoveAll(state => state.Until <= world.UtcNow);
        var stateIndex = random?.Next(states.Count + 1) ?? 0;
        if (stateIndex == states.Count) return latest;

        Count++;
        return states[stateIndex].State;
    }
}
