using Quorum.Features.Verification;
using Quorum.Foundation;

namespace Quorum.Pipeline.Plan.Guards;

/// <summary>Refuses an Elasticsearch version that would break the nodes or is incompatible with their data.</summary>
internal static class VersionGuards
{
    public static async Task<VersionStep?> ReadStepAsync(GuardedRun run) => await run.Context.VersionCheck.ReadStepAsync(run.Cancellation);

    public static Problem? Evaluate(VersionStep step) => step.FindRefusal();

    public static void AddNote(GuardedRun run, VersionStep step)
    {
        if (run.Stage != GuardPoint.Rolling) run.Notes.Add(new("upgrade", step.Describe()));
    }

    public static async Task<UpgradeData?> ReadUpgradeDataAsync(GuardedRun run) =>
        await run.ClusterAsync() is { } cluster
            ? await run.Context.VersionCheck.ReadDataAsync(cluster, run.LoginUse, run.Cancellation)
            : null;

    public static Problem? Evaluate(UpgradeData data) => data.FindRefusal();

    public static void AddNote(GuardedRun run, UpgradeData data) => run.Notes.Add(new("Data before the upgrade", data.Describe()));
}
