using Quorum.Foundation;

namespace Quorum.Bench;

/// <summary>
/// The measurement of a tool that Quorum is compared with, or the reason why it failed. Quorum's own result is reported either way.
/// </summary>
internal sealed record Attempt(IReadOnlyList<double> Values, string Error)
{
    public static async Task<Attempt> MeasureAsync(Func<Task<double>> measure)
    {
        try
        {
            return new([await measure()], "");
        }
        catch (StageException error)
        {
            return new([], error.Message.Split('\n')[^1]);
        }
    }
}
