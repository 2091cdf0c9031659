using Quorum.Clients.Aws;
using Quorum.Foundation;
using Quorum.Provisioning;
using Quorum.Rollout;
using Quorum.Stack.Engines;
using Quorum.Stack.Finding;

namespace Quorum.Stack;

/// <summary>Brings into a stack what AWS has made for it without its knowledge, because a run died or an answer was lost.</summary>
internal sealed class Strays(ClusterStack stack, CancellationToken cancellation)
{
    private readonly Lookup _lookup = new(
        service => stack.Clients.Signed(service), () => stack.Clients.Kms(), stack.Settings.AccountId, stack.Settings.Region, cancellation);

    private string Cluster => stack.Settings.ClusterName;

    /// <inheritdoc cref="Adoption.DecideAsync"/>
    public Task<List<GraphResource>> DecideAsync() =>
        new Adoption(_lookup.FindAsync, stack.Settings.Consent.Allows).DecideAsync(stack.State);

    /// <summary>
    /// Looks for what a failed update may have made after all, because a provider that repeats a create meets its own resource.
    /// What it may have deleted is noted for the next run.
    /// </summary>
    /// <returns>True when something was adopted, so that the update can go on.</returns>
    /// <exception cref="StackException">Something is in the way that cannot be adopted.</exception>
    public async Task<bool> AdoptAfterAsync(StackException failure)
    {
        var doubtful = new List<GraphResource>();
        foreach (var create in failure.FailedCreates.ExceptBy(stack.Log.Adopted, each => each.Urn))
        {
            if (await MayExistAsync(create)) doubtful.Add(create);
        }

        if (doubtful.Count + failure.FailedDeletes.Count == 0) return false;

        List<GraphResource> foreign;
        try
        {
            await stack.NoteForRepairAsync(doubtful, failure.FailedDeletes, cancellation);
            if (doubtful.Count == 0) return false;

            foreign = await new SavedRefresh(stack, cancellation).SettleAsync(await DecideAsync());
        }
        catch (StageException next)
        {
            throw new StackException($"{failure.Message}{Environment.NewLine}{next.Message}", next.Remedy, failure);
        }

        return foreign.Count == 0 ? doubtful.Exists(each => stack.Log.Adopted.Contains(each.Urn)) : throw Taken(foreign, failure);
    }

    // While AWS does not answer, the create must be noted. The next run would otherwise make a second resource.
    private Task<bool> MayExistAsync(GraphResource create) => AwsFailures.OrElse(
        unread => unread is TransientPortException, async () => (await _lookup.FindAsync(create)).Ids.Count > 0);

    private StackException Taken(List<GraphResource> foreign, StackException failure)
    {
        var tag = $"{TaggedInstances.ClusterTag}={Cluster}";
        var names = Words.List(foreign.Select(resource => resource.Name));
        return new(
            $"{failure.Message}{Environment.NewLine}The account has the name of {names} already, without the tag {tag}. It is not adopted.",
            $"if it is this cluster's, give it that tag; if nobody needs it, delete it; then {Advice.Again}\n"
                + $"if it is somebody else's: {Advice.Docs("stack")}",
            failure);
    }
}
