using System.ComponentModel;
using Quorum.Destroying;
using Quorum.Foundation;
using Quorum.Hosting;
using Quorum.Provisioning;
using Quorum.Running;
using Quorum.Stack;

namespace Quorum.Pipeline;

/// <summary>Runs the <c>Destroy</c> command. Kept for compatibility with earlier releases.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Destroy(StageContext context, IReadOnlyList<string> named)
{
    private readonly string _dataToDelete = string.Join('+', named);

    public async Task<StageOutcome> RunAsync(
        Func<DestroyPlan, bool> confirmed, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        await context.CheckLocalCloudAsync(cancellation);
        var run = new SingleRun(context) { Display = new(progress) };
        return await run.RunAsync(new CallbackCommand(_dataToDelete, confirmed), cancellation);
    }

    public Task<StageOutcome> PreviewAsync() =>
        new SingleRun(context) { DryRun = true }.RunAsync(new DestroyCommand(_dataToDelete, null), CancellationToken.None);

    public bool Confirmed(DestroyPlan plan, string? given)
    {
        var output = new ProgramDisplay { OnMessage = line => Console.WriteLine(line) };
        return new DestroyCommand(_dataToDelete, given).IsConfirmed(plan, context.Settings.ClusterName, output);
    }

    /// <summary>A variant of the command that gets its confirmation from a callback instead of prompting the user.</summary>
    private sealed record CallbackCommand(string DeleteData, Func<DestroyPlan, bool> Confirms) : DestroyCommand(DeleteData, null)
    {
        public override string Name => nameof(Destroy);

        public override bool IsConfirmed(DestroyPlan plan, string clusterName, IOutput output) => Confirms(plan);
    }
}
