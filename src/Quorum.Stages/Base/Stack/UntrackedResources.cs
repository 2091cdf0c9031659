using Quorum.Base.Clients.Aws;
using Quorum.Base.Stack.Company;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Finding;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Rollout.Driving;

namespace Quorum.Base.Stack;

/// <summary>
/// Adopts resources that AWS created for the stack but that are missing from its state, because a run was killed or a response was lost.
/// </summary>
internal sealed class UntrackedResources(ClusterStack stack, CancellationToken cancellation)
{
    private readonly Lookup _lookup = new(
        service => stack.Clients.CreateSignedClient(service),
        () => stack.Clients.Kms(),
        stack.Settings.AccountId,
        stack.Settings.Region,
        cancellation);

    private string Cluster => stack.Settings.ClusterName;

    /// <inheritdoc cref="Adoption.DecideAsync"/>
    public Task<List<GraphResource>> FindAdoptableAsync() =>
        new Adoption(_lookup.FindAsync, stack.Settings.Consent.Allows).DecideAsync(stack.State);

    /// <summary>
    /// Searches for resources that exist although Pulumi reported their creation as failed. This happens when the provider retries a create
    /// call that had succeeded, and gets a name conflict. Also records failed deletions for the next run to check.
    /// </summary>
    /// <returns>True if a resource was adopted, so that the update can continue.</returns>
    /// <exception cref="StackException">A conflicting resource exists and cannot be adopted.</exception>
    public async Task<bool> AdoptFailedCreatesAsync(StackException failure)
    {
        var possiblyCreated = new List<GraphResource>();
        foreach (var create in failure.FailedCreates.ExceptBy(stack.Log.AdoptedUrns, each => each.Urn))
        {
            if (await MayExistAsync(create)) possiblyCreated.Add(create);
        }

        var possiblyDeleted = failure.PossiblyDeletedIn(stack.State.Graph);
        if (possiblyCreated.Count + possiblyDeleted.Count == 0) return false;

        List<GraphResource> foreign;
        try
        {
            await stack.SaveRepairNoteAsync(possiblyCreated, possiblyDeleted, cancellation);
            if (possiblyCreated.Count == 0) return false;

            foreign = await new SavedRefresh(stack, cancellation).ImportAndVerifyAsync(await FindAdoptableAsync());
        }
        catch (StageException adoptionFailure)
        {
            throw failure.FollowedBy(adoptionFailure);
        }

        return foreign.Count == 0
            ? possiblyCreated.Exists(each => stack.Log.AdoptedUrns.Contains(each.Urn))
            : throw NameTakenError(foreign, failure);
    }

    // If AWS does not respond, assume that the resource may exist. Otherwise the next run could create a duplicate.
    private Task<bool> MayExistAsync(GraphResource create) => AwsFailures.OrElse(
        failure => failure is TransientPortException, async () => (await _lookup.FindAsync(create)).Ids.Count > 0);

    private StackException NameTakenError(List<GraphResource> foreign, StackException failure)
    {
        var tag = $"{TaggedInstances.ClusterTag}={Cluster}";
        var names = Words.List(foreign.Select(resource => resource.Name));
        Remedy tagOrDelete = $"if the resource belongs to this cluster and supports tags, add that tag; if nobody needs it, delete it; "
            + $"then run {Advice.Rerun}\n"
            + $"if it belongs to somebody else, see {Advice.Docs("stack")}";
        return new(
            $"{failure.Message}{Environment.NewLine}The AWS name of {names} is already in use in this account. "
                + $"The existing resource is not adopted into the stack, because it does not have the tag {tag}.",
            foreign.Exists(resource => resource.Type == AwsTypes.GitHubProvider) ? GitHubProviderCheck.ExistingProviderRemedy : tagOrDelete,
            failure);
    }
}
