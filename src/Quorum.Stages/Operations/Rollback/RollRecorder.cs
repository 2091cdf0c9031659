using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Deployments.Points;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Features.History;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Operations.Roll;

namespace Quorum.Operations.Rollback;

/// <summary>Records a roll in the list of deployments: first its intent, and then what it really applied.</summary>
internal sealed class RollRecorder(ProvisionedCluster cluster)
{
    private DeployedStore Store => cluster.Context.Deployed;

    private QuorumSettings Settings => cluster.Context.Settings;

    /// <summary>Runs a roll that deploys the checkout's node configuration and slots.</summary>
    public async Task<StageRun<RolledCluster>> RecordAsync(
        NextDeployment next, Func<Task<StageRun<RolledCluster>>> roll, CancellationToken cancellation)
    {
        if (next.Refusal is { } refusal) throw refusal;

        var deployed = next.Record.Deployed;
        if (deployed is { Rejected: not null, RejectedSecrets: null }) await new RunningRevisions(cluster).RejectSecretsAsync(cancellation);

        var withheld = await cluster.Context.WithheldSecretsAsync(cancellation);
        var causes = deployed.Nodes?.Release is { } release && release != QuorumRelease.Current
            ? [$"Quorum {release} → {QuorumRelease.Current}"]
            : RestartCause.Of(next);
        var part = Store.PartFromCheckout(next.ContentHash, next.Nodes, deployed.Nodes) with
        {
            OnStack = ConfigurationHash.OfStack(Settings)
        };
        var nodes = PartJournal.CreateStep(next.Record, StepKind.Nodes, part, next.Nodes) with
        {
            State = StepState.Planned,
            Actions = causes is [] ? null : causes,
            KeepsEarlier = next.Rollback is { BlocksNodeUpdates: false } && new RejectedCommits(next).MayReturn(),
            RejectedSecrets = withheld.Count > 0 || deployed.RejectedSecrets is { Count: > 0 } ? withheld : null,
        };
        return await RecordAsync([SlotsStep(next), nodes], roll, cancellation);
    }

    /// <summary>Records the steps, runs the roll, and records whether they were applied.</summary>
    public async Task<StageRun<RolledCluster>> RecordAsync(
        IReadOnlyList<DeploymentStep> steps, Func<Task<StageRun<RolledCluster>>> roll, CancellationToken cancellation)
    {
        await Store.RecordAsync(entry => steps.Aggregate(entry, (soFar, step) => soFar.With(step)), cancellation);
        try
        {
            var rolled = await roll();
            var runningRevision = (await new RevisionStore(cluster).ReadCurrentAsync(cancellation)).Values.FirstOrDefault();
            await Store.RecordAsync(
                entry => WithSteps(entry, StepState.Applied).WithChanges(RestartsOf(rolled.Value)) with
                {
                    Image = runningRevision?.Image,
                    Secrets = runningRevision?.Secrets,
                },
                cancellation);
            return rolled;
        }
        catch (RollEndedException ended) when (ended.IsRolledBack)
        {
            // WhenAny ignores an error, which would hide why the roll failed. The steps then stay recorded as possibly applied.
            await Task.WhenAny(RecordUndoneAsync());
            throw;
        }

        async Task RecordUndoneAsync()
        {
            if (await new RollbackPoints(cluster).IsUndoneAsync(cancellation))
                await Store.RecordAsync(entry => WithSteps(entry, StepState.Undone), cancellation);
        }

        HistoryEntry WithSteps(HistoryEntry entry, StepState state) =>
            steps.Aggregate(entry, (soFar, step) => soFar.With(step.Kind, state));
    }

    /// <summary>Returns the step that gives the slots the number, roles and instance types of the checkout.</summary>
    public DeploymentStep SlotsStep(NextDeployment next) => new(StepKind.Slots, StepState.Begun)
    {
        Part = new() { Manifest = Store.AddManifest(next.Nodes) },
        Changes = next.Record.ChangesTo(StepKind.Slots, next.Nodes) is [_, ..] changes ? changes : null,
    };

    private static IEnumerable<string> RestartsOf(RolledCluster rolled)
    {
        if (rolled.Report is { Created.Count: > 0 and var created }) yield return $"{Words.Count(created, "slot")} started";
        if (rolled.Report is { Touched.Count: > 0 and var restarted }) yield return $"{Words.Count(restarted, "slot")} restarted";
    }
}
