using Quorum.Base.Clients.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Base.Running;

/// <summary>One part of a stage has failed. The message's first line states what was not done, and the rest gives the cause.</summary>
internal sealed class StepFailedException(string headline, Exception cause)
    : StageException($"{headline}.{Environment.NewLine}{cause.Message}", RemedyOf(cause), cause)
{
    /// <param name="headline">What is not done, without a full stop, e.g. <c>Kibana's deployment did not finish</c>.</param>
    public static async Task<T> WrapFailureAsync<T>(string headline, Task<T> step)
    {
        try
        {
            return await step;
        }
        catch (Exception failure) when (failure.IsClusterFailure)
        {
            throw new StepFailedException(headline, failure);
        }
    }

    private static Remedy RemedyOf(Exception cause) => (cause as StageException)?.Remedy ?? Advice.Rerun;
}
