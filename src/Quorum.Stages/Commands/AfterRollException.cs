using Quorum.Foundation;

namespace Quorum.Pipeline;

/// <summary>The roll is done, and something failed after it. The cluster has changed, so the smoke test still runs.</summary>
internal sealed class AfterRollException(Exception failure) : StageException(
    failure is UndoneException ? $"The roll is done, but {failure.Message}" : $"The roll is done.{Environment.NewLine}{failure.Message}",
    (failure as StageException)?.Remedy ?? Advice.Again,
    failure);
