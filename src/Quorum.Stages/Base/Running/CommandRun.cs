using Quorum.Base.Input.Settings;
using Quorum.Base.Running.Unfinished;
using Quorum.Foundation;

namespace Quorum.Base.Running;

/// <summary>Everything that the runner hands to a command.</summary>
internal sealed record CommandRun(
    StageContext Context, RunResults Results, IOutput Output, CancellationToken Cancellation)
{
    public QuorumSettings Settings => Context.Settings;

    /// <summary>The command's entry in the list of unfinished commands that Quorum keeps in SSM.</summary>
    public Work Work { get; init; } = Work.None;

    /// <summary>True if this command, or another command of the same run, is a stage of Deploy.</summary>
    public bool DeploysTheCheckout { get; init; }

    public IProgress<StageProgress> Progress => Output;
}
