using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Internet;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Records;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running;
using Quorum.Features.History;
using Quorum.Features.Images;
using Quorum.Features.Kibana;
using Quorum.Features.Status;
using Quorum.Features.Verification;
using Quorum.Foundation;

namespace Quorum.Pipeline.Plan.Guards;

/// <summary>Refuses a roll that would stop nodes and then fail.</summary>
internal static class NodeGuards
{
    /// <summary>
    /// Tests whether the ECS task execution role can access what the nodes need to start, such as the image and the secrets.
    /// </summary>
    public static async Task<PreflightResult?> ReadPreconditionsAsync(GuardedRun run)
    {
        if (await run.ClusterAsync() is not { } cluster) return null;

        await run.SkipIfReadOnlyRoleAsync();
        var skipped = RollPolicies.For(run.Settings).SkipRules;
        if (!run.IsPreview && cluster.ThroughSsm && !skipped.Contains("bastion"))
        {
            var isNew = !await cluster.HasFormedAsync(run.Cancellation);
            await cluster.Connections.Bastion.AwaitAsync(isNew, run.Progress, run.Cancellation);
        }

        using var httpClient = new HttpClient(HttpTransport.CreateHandler(CaBundle.Handler()));
        var reader = new VerifyReader(run.Context.Aws, run.Settings, cluster.Infra, httpClient, run.Context.Clock);
        var image = run.Results.Images.Pushed?.ByDigest ?? await ImageInTheRegistryAsync(run);
        var facts = await reader.ReadForARollAsync(image, run.Cancellation, write: !run.IsPreview);
        var conditions = Preflight.Run(facts, Preflight.BeforeTheRoll, skipped);
        if (run.IsPreview && facts.RoleSession.Error is { } denied && conditions.Refusal is not null)
            throw new NotCheckedException(denied);

        return conditions;
    }

    public static Problem? Evaluate(PreflightResult conditions) => conditions.Refusal;

    public static void AddNote(GuardedRun run, PreflightResult conditions)
    {
        conditions.Checks.ReportTo(run.Progress);
        run.Notes.Add(conditions.Note);
    }

    public static async Task<DiagnosedProblem?> ReadWhyNoMasterAsync(GuardedRun run) =>
        await run.ClusterAsync() is { } cluster ? await cluster.Status.WhyNoMasterAsync(run.LoginUse, run.Cancellation) : null;

    /// <summary>
    /// Refuses the roll if a slot's volume has another cluster's data, or if the master quorum is lost. In both cases, restarted nodes
    /// could never rejoin the cluster.
    /// </summary>
    public static Problem? CheckNodesCanRejoin(DiagnosedProblem problem) =>
        problem.Name is "other-cluster" or "earlier-cluster" or "quorum-lost" ? RefusalBeforeRoll(problem) : null;

    public static async Task<DiagnosedProblem?> ReadWhyRedAsync(GuardedRun run) =>
        await RespondingClusterAsync(run) is { } cluster ? await cluster.Status.WhyRedAsync(run.LoginUse, run.Cancellation) : null;

    /// <summary>
    /// Refuses the roll if the security index is lost. Without that index, Quorum cannot check or create users, and the cluster stays red.
    /// </summary>
    public static Problem? CheckSecurityIndex(DiagnosedProblem problem) =>
        problem.Name == Diagnosis.SecurityLostName ? RefusalBeforeRoll(problem) : null;

    public static async Task RequireKibanaAsync(GuardedRun run)
    {
        if (run.IsPreview && !run.Settings.Kibana) return;
        if (await run.ClusterAsync() is not { } cluster) return;
        if (run.IsPreview && cluster.Kibana is null) throw new NotCheckedException("ProvisionInfra must create Kibana's resources first");
        if (cluster.Kibana is not { } kibana || await RespondingClusterAsync(run) is null) return;

        await run.SkipIfReadOnlyRoleAsync();
        await kibana.RequirePrerequisitesAsync(run.Cancellation);
    }

    public static async Task RequireDefinitionsAsync(GuardedRun run)
    {
        if (run.IsPreview) await run.ReadDeclaredPlanAsync();
        else if (await RespondingClusterAsync(run) is { } cluster)
            await HeldBackException.IfFolderIsRefusedAsync(run.Declarations.RequireApplicableAsync(cluster, run.Cancellation));
    }

    public static async Task<RollPreview?> ReadRollAsync(GuardedRun run)
    {
        var roll = await run.PreviewRollAsync();

        // If another run holds the cluster's lock, do not predict that this roll would halt. The cluster may be unhealthy only because the
        // other run is still changing it.
        var mayBeTemporary = roll.HaltReason is not null && await new OtherRun(run.Context).HolderAsync(run.Cancellation) is not null;
        return mayBeTemporary ? roll with { HaltReason = null } : roll;
    }

    public static Problem? Evaluate(RollPreview roll)
    {
        if (roll.Refusal is not null) return Problem.Of(roll.Refusal);
        if (roll.HaltReason is { } halt)
            return new($"The roll would halt before it stops a node (rule {halt.Name}): {halt.Text}", halt.WayOut);

        return roll.WaitReason is { } wait
            ? Problem.Warning($"the roll would wait, and halt if this condition persists: {wait.Text}")
            : null;
    }

    private static async Task<string?> ImageInTheRegistryAsync(GuardedRun run) =>
        await run.Image.FindInRegistryAsync(run.Cancellation) is (_, { } digest) ? $"{run.Settings.RepositoryName}@{digest}" : null;

    /// <summary>
    /// Returns the cluster, or null if it does not respond. Checks are skipped in that case, because the roll may repair the cluster.
    /// </summary>
    private static async Task<ProvisionedCluster?> RespondingClusterAsync(GuardedRun run) =>
        await run.ClusterAsync() is { } cluster && await cluster.WhyUnreachableAsync(run.LoginUse, run.Cancellation) is null
            ? cluster
            : null;

    private static Problem? RefusalBeforeRoll(DiagnosedProblem problem) => Problem.Of(
        new StageException($"No slot was touched, because {problem}.", problem.Remedy) { IsHeldBySlot = problem.Name == "other-cluster" });
}
