using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Running;

namespace Quorum.Hosting;

/// <summary>Shows the commands of a run: on a console for the build, or through callbacks for a program.</summary>
internal interface IDisplay
{
    /// <summary>Gives the work its output, and shows how it ended.</summary>
    Task<StageOutcome> ShowAsync(
        Command command, StageContext context, Func<IOutput, Task<StageOutcome>> work, CancellationToken interrupt);
}
