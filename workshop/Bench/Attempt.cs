using Quorum.Foundation;

namespace Quorum.Bench;

/// <summary>A peer's figure, or why there is none. A peer that fails must not cost our own figure.</summary>
internal sealed record Attempt(IReadOnlyList<double> Values, string WhyNot)
{
    public static async Task<Attempt> OfAsync(Func<Task<double>> measure)
    {
        try
        {
            return new([await measure()], "");
        }
        catch (StageException failed)
        {
            return new([], failed.Message.Split('\n')[^1]);
        }
    }
}
