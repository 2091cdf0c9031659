using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Provisioning.Pinning;
using Quorum.Settings;
using Quorum.Stack;

namespace Quorum.Provisioning;

/// <summary>
/// Deletes the infrastructure except for what holds data. The caller shows <see cref="PlanAsync"/> and asks for
/// confirmation.
/// </summary>
public sealed class DestroyStage(IClock? clock = null, HttpMessageHandler? handler = null)
{
    public const string Name = "Destroy";

    internal Func<StackClients>? Clients { get; init; }

    private StackAccess Access => new(clock ?? SystemClock.Instance, handler, Clients);

    /// <summary>
    /// Lists what Destroy would delete, based on the Pulumi state. If the state cannot be read, for example without credentials, the list
    /// is based on the resources that the profile declares.
    /// </summary>
    public static async Task<DestroyPlan> PlanAsync(QuorumSettings settings, IReadOnlyCollection<string> named) =>
        (await new DestroyStage().PreviewAsync(settings, named, CancellationToken.None)).Plan;

    /// <summary>Checks that Pulumi can execute the plan, without deleting anything. Call this before stopping the cluster.</summary>
    /// <exception cref="StageException">The CLI is missing or too old, or the stack cannot be opened.</exception>
    public static async Task RequireAsync(QuorumSettings settings, DestroyPlan plan, CancellationToken cancellation)
    {
        using var stack = await ClusterStack.OpenAsync(new DestroyStage().Access, settings, canWrite: false, progress: null, cancellation);
        if (!stack.State.Exists && settings.Cloud == CloudKind.Aws) throw StackMessages.NoCluster(stack.State, settings);
        if (plan.Kept.Count > 0) stack.Engine.RequirePartialDestroySupport();
    }

    /// <param name="named">Logical names or URNs of volumes, the snapshot bucket or keys to delete as well.</param>
    public async Task<StageOutcome> RunAsync(
        QuorumSettings settings,
        IReadOnlyCollection<string> named,
        IProgress<StageProgress> progress,
        CancellationToken cancellation)
    {
        using var stack = await ClusterStack.OpenAsync(Access, settings, canWrite: true, progress, cancellation);
        await stack.RepairAsync(cancellation);

        var teardown = new Teardown(stack, named, progress);
        if (teardown.NoStackOutcome is { } noStackOutcome) return noStackOutcome;

        var plan = await teardown.PlanAsync(cancellation);
        await teardown.PrepareAsync(plan, cancellation);
        await teardown.EmptyBucketsAsync(plan, cancellation);
        return await teardown.RunAsync(plan, cancellation);
    }

    /// <returns>The plan, and either the stack that it is based on or the reason why the stack could not be read.</returns>
    internal async Task<(DestroyPlan Plan, ResourceGraph? Stack, string? ReadError)> PreviewAsync(
        QuorumSettings settings, IReadOnlyCollection<string> dataToDelete, CancellationToken cancellation)
    {
        ClusterStack stack;
        try
        {
            stack = await ClusterStack.OpenAsync(Access, settings, canWrite: false, progress: null, cancellation);
        }
        catch (StageException failure) when (failure is not WrongStackException)
        {
            var declared = ResourceGraph.Parse(await GraphExport.ExportAsync(AmiLock.Pinned(settings), settings.Profile));
            return (DestroyPlan.Of(declared, dataToDelete), null, failure.Message);
        }

        using (stack)
        {
            var plan = await new Teardown(stack, dataToDelete, new Progress<StageProgress>()).PlanAsync(cancellation);
            return (plan, stack.State.Graph, null);
        }
    }
}
