using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Pipeline.RollService;

/// <summary>
/// The roll is done, and a later step has failed. The cluster has changed, so the smoke test still runs.
/// </summary>
internal sealed class AfterRollException(Exception failure)
    : StageException(Describe(failure), (failure as StageException)?.Remedy ?? Advice.Rerun, failure)
{
    private static string Describe(Exception failure) => failure is StepFailedException
        ? $"The roll is done, but {failure.Message}"
        : $"The roll is done.{Environment.NewLine}{failure.Message}";
}
