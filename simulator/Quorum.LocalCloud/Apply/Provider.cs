using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Resources;

namespace Quorum.LocalCloud.Apply;

/// <summary>
/// Simulates Pulumi's AWS provider, which creates, updates or deletes one resource at a time. The caller must hold the simulator's lock.
/// </summary>
internal sealed class Provider(World world, ResourceStore store)
{
    public const string CompanyToolTag = "CreatedBy";

    private const string PutBlockAction = "s3:PutBucketPublicAccessBlock";

    /// <summary>The names of resources for which every change fails with a quota error. Rehearsals use this to inject faults.</summary>
    public HashSet<string> RefusedResources { get; } = [];

    /// <summary>The names of resources whose next change succeeds but returns no response. Rehearsals use this to inject faults.</summary>
    public HashSet<string> LostResponses { get; } = [];

    /// <summary>Like <see cref="LostResponses"/>, but only for a create, which in a replacement may follow a delete.</summary>
    public HashSet<string> LostCreateResponses { get; } = [];

    /// <summary>The names of resources whose refresh fails. Rehearsals use this to inject faults.</summary>
    public HashSet<string> UnreadableResources { get; } = [];

    /// <summary>The names of resources that a company's tool tags with <see cref="CompanyToolTag"/> while they are being created.</summary>
    public HashSet<string> TaggedAtCreation { get; } = [];

    public DeniedTypes Denied { get; } = new();

    /// <summary>Simulates a new account that cannot create load balancers until AWS Support lifts the restriction.</summary>
    public bool RefusesBalancers { get; set; }

    /// <summary>The company's service control policy, or null if the account has none. It is lost when the process exits.</summary>
    public CompanyRules? CompanyPolicy { get; set; }

    public ResourceEffects Effects => new(world, world.Get<Inventory>(), store.Graph);

    public SuccessorVolumes Successors => new(store, world.Get<Inventory>());

    private AccountRules Rules => new(world, store.Graph);

    public void Create(GraphResource resource)
    {
        if (CompanyPolicy?.Check(resource).ToList() is [_, ..] violations)
            throw new RefusedException($"AccessDenied {CompanyRules.DenialMessage}: it lacks {string.Join(", ", violations)}");
        if (RefusesBalancers && resource.Type == ResourceTypes.Balancer)
            throw new RefusedException("OperationNotPermitted: This AWS account currently does not support creating load balancers.");

        RequireAllowed("Create", resource, Rules.CreationProblems(resource).Concat(Rules.NameConflicts(resource)));
        if (LostCreateResponses.Remove(resource.Name)) LostResponses.Add(resource.Name);
        if (TaggedAtCreation.Contains(resource.Name)) resource.Inputs["tags"]![CompanyToolTag] = "a tool";
        if (Successors.TryAdd(resource, world.UtcNow)) return;

        var releasedOldVolume = resource.Type == ResourceTypes.Volume && Effects.ReleaseUntaggedVolume(resource);
        if (releasedOldVolume || store.Find(resource.Urn) is null || ResourceTypes.OverwrittenByCreate.Contains(resource.Type))
            Put(resource);
        else if (ResourceTypes.WithoutUniqueName.Contains(resource.Type)) store.PutDuplicate(resource);
        else throw new RefusedException($"AlreadyExists: {resource.AwsName} already exists");
    }

    public void Update(GraphResource resource)
    {
        RequireAllowed("Update", resource, Rules.CreationProblems(resource));
        if (resource.Custom && store.Find(resource.Urn) is null) throw new RefusedException($"NotFound: {resource.AwsName} does not exist");

        // If the list of target groups is omitted, the provider leaves them attached. Only an empty list detaches them.
        if (store.Find(resource.Urn)?.Inputs[GraphResource.TargetGroupsInput] is { } targetGroups)
            resource.Inputs[GraphResource.TargetGroupsInput] ??= targetGroups.DeepClone();

        Put(resource);
    }

    /// <summary>Deletes a resource. The call also succeeds if the resource no longer exists.</summary>
    public void Delete(GraphResource requested)
    {
        if (Successors.Contains(requested))
        {
            RequireAllowed("Delete", requested, []);
            Successors.Remove(requested);
            return;
        }

        if (store.Find(requested.Urn) is not { } resource) return;

        // AWS's provider takes GuardDuty's endpoint out of a subnet that it deletes.
        foreach (var endpoint in NetworkInterfaces.OfGuardDutyIn(resource, store.Graph).ToList()) store.Remove(endpoint.Urn);

        RequireAllowed("Delete", resource, Rules.DeletionProblems(resource));
        Remove(resource);
    }

    public void Put(GraphResource resource)
    {
        var before = store.Find(resource.Urn);
        if (before is { Type: CloudWatch.AlarmStore.Type }) Effects.Remove(before);

        store.Put(resource);
        Effects.Put(resource);
    }

    public void Remove(GraphResource resource)
    {
        store.Remove(resource.Urn);
        if (resource.Type == GraphTopics.TopicType) RemoveSubscriptions(resource);
        if (resource.Type == ResourceTypes.Bucket) RemoveBlock(resource);
        Effects.Remove(resource);
        if (Successors.Promote(resource) is { } successor) Put(successor);
    }

    /// <summary>Removes a topic's subscriptions, as SNS does when the topic is deleted.</summary>
    private void RemoveSubscriptions(GraphResource topic)
    {
        var all = store.Graph.OfType(GraphTopics.SubscriptionType).ToList();
        foreach (var each in all.Where(each => each.Text("topic")?.Split(':')[^1] == topic.AwsName)) store.Remove(each.Urn);
    }

    /// <summary>A public access block that no stack has any more ends with its bucket.</summary>
    private void RemoveBlock(GraphResource bucket)
    {
        var blocks = store.Graph.OfType(ResourceTypes.BucketBlock).Where(block => block.Stack == bucket.Stack).ToList();
        foreach (var block in blocks.Where(block => block.Text("bucket") == bucket.Id)) store.Remove(block.Urn);
    }

    private void RequireAllowed(string verb, GraphResource resource, IEnumerable<string> problems)
    {
        if (Denied.Denies(verb, resource.Type)) throw new RefusedException(DeniedTypes.ErrorOf(verb, resource.Type));

        // S3 has one permission for setting a block and for deleting it.
        if (resource.Type == ResourceTypes.BucketBlock && Denied.Actions.Contains(PutBlockAction))
            throw new RefusedException($"AccessDenied: {DeniedTypes.Reason(PutBlockAction)}");

        if (RefusedResources.Contains(resource.Name)) throw new RefusedException("LimitExceeded: the account's quota does not allow it");
        if (problems.ToList() is [_, ..] found) throw new RefusedException(string.Join("; ", found));
    }
}
