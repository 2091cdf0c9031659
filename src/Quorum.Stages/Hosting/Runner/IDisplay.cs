using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Hosting.Runner;

/// <summary>Displays the commands of a run.</summary>
internal interface IDisplay
{
    /// <summary>Runs <paramref name="work"/> with an output to write to, and displays the outcome.</summary>
    Task<StageOutcome> ShowAsync(
        Command command, StageContext context, Func<IOutput, Task<StageOutcome>> work, CancellationToken interrupt);
}
