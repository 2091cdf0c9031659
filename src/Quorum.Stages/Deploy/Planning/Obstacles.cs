using Quorum.Foundation;

namespace Quorum.Deploy.Planning;

/// <summary>Asks the guards of a deployment one after the other, so that a plan tells all their refusals at once.</summary>
internal sealed class Obstacles
{
    private readonly List<StageException> _refusals = [];

    /// <summary>All refusals as one. It is null when there is none.</summary>
    public StageException? Refusal => _refusals switch
    {
        [] => null,
        [var only] => only,
        _ => new(
            string.Join('\n', _refusals.Select(refusal => refusal.Message)),
            Remedy.Join(_refusals.Select(refusal => refusal.Remedy))),
    };

    public void Add(StageException? refusal)
    {
        if (refusal is not null && !_refusals.Exists(known => known.Message == refusal.Message)) _refusals.Add(refusal);
    }

    public void Ask(Action guard)
    {
        try
        {
            guard();
        }
        catch (StageException refusal)
        {
            Add(refusal);
        }
    }

    /// <returns>The guard's answer, or the default when it refuses.</returns>
    public async Task<T?> AskAsync<T>(Func<Task<T>> guard)
    {
        try
        {
            return await guard();
        }
        catch (StageException refusal)
        {
            Add(refusal);
            return default;
        }
    }
}
