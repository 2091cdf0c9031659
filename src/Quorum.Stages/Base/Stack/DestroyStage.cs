using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Graph;
using Quorum.Base.Stack.Pinning;
using Quorum.Foundation;
using Quorum.Infra.Export;

namespace Quorum.Base.Stack;

/// <summary>Previews the stack's part of <c>Destroy</c>. <see cref="Teardown"/> carries it out.</summary>
internal sealed class DestroyStage(StackAccess access)
{
    public const string Name = "Destroy";

    /// <returns>The plan, and either the stack that it is based on or the reason why the stack could not be read.</returns>
    public async Task<(DestroyPlan Plan, ResourceGraph? Stack, string? ReadError)> PreviewAsync(
        QuorumSettings settings, IReadOnlyCollection<string> dataToDelete, CancellationToken cancellation)
    {
        ClusterStack stack;
        try
        {
            stack = await ClusterStack.OpenAsync(access, settings, canWrite: false, progress: null, cancellation);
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
