using Quorum.Stack.Engines;

namespace Quorum.Stack;

/// <summary>The state that a run has last exported. It holds until the run writes the state, or takes the cluster's lock.</summary>
internal sealed class SharedExport
{
    private readonly Lock _gate = new();
    private Task<StackState>? _state;

    public Task<StackState> GetAsync(Func<Task<StackState>> export)
    {
        lock (_gate) return _state is { IsFaulted: false, IsCanceled: false } ? _state : _state = export();
    }

    public void Forget()
    {
        lock (_gate) _state = null;
    }
}
