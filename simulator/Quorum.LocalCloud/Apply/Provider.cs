using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Resources;

namespace Quorum.LocalCloud.Apply;

/// <summary>Stands in for Pulumi's AWS provider: it creates, updates or deletes one resource. It runs under the world's lock.</summary>
internal sealed class Provider(World world, ResourceStore store)
{
    /// <summary>A rehearsal names resources here whose every change AWS refuses, as for a quota.</summary>
    public HashSet<string> Refused { get; } = [];

    /// <summary>A rehearsal names resources here whose next change is carried out, while its answer is lost.</summary>
    public HashSet<string> Unanswered { get; } = [];

    /// <summary>A rehearsal names resources here whose refresh fails.</summary>
    public HashSet<string> Unreadable { get; } = [];

    /// <summary>AWS lets some new accounts create no load balancer until its support has lifted that.</summary>
    public bool RefusesBalancers { get; set; }

    /// <summary>Null in an account without such rules. They end with the process.</summary>
    public CompanyRules? Company { get; set; }

    public ResourceEffects Effects => new(world, world.Get<Inventory>(), store.Graph);

    private AccountRules Rules => new(world, store.Graph);

    public void Create(GraphResource resource)
    {
        if (Company?.Against(resource).ToList() is [_, ..] lacks)
            throw new RefusedException($"AccessDenied {CompanyRules.Denial}: it lacks {string.Join(", ", lacks)}");
        if (RefusesBalancers && resource.Type == ResourceTypes.Balancer)
            throw new RefusedException("OperationNotPermitted: This AWS account currently does not support creating load balancers.");

        Require(resource, Rules.AgainstMaking(resource).Concat(Rules.AgainstSharing(resource)));

        var hasRoom = resource.Type == ResourceTypes.Volume && Effects.SetFormerAside(resource);
        if (hasRoom || store.Find(resource.Urn) is null || ResourceTypes.Overwritten.Contains(resource.Type)) Put(resource);
        else if (ResourceTypes.Nameless.Contains(resource.Type)) store.PutAnother(resource);
        else throw new RefusedException($"AlreadyExists: {resource.AwsName} already exists");
    }

    public void Update(GraphResource resource)
    {
        Require(resource, Rules.AgainstMaking(resource));
        if (resource.Custom && store.Find(resource.Urn) is null) throw new RefusedException($"NotFound: {resource.AwsName} does not exist");

        // The provider detaches nothing when the list is left out. Only an empty list does that.
        if (store.Find(resource.Urn)?.Inputs[GraphResource.TargetGroupsInput] is { } attached)
            resource.Inputs[GraphResource.TargetGroupsInput] ??= attached.DeepClone();

        Put(resource);
    }

    /// <summary>A resource that is gone already counts as deleted.</summary>
    public void Delete(GraphResource asked)
    {
        if (store.Find(asked.Urn) is not { } resource) return;

        Require(resource, Rules.AgainstDeleting(resource));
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
        Effects.Remove(resource);
    }

    /// <summary>SNS deletes them with their topic.</summary>
    private void RemoveSubscriptions(GraphResource topic)
    {
        var all = store.Graph.OfType(GraphTopics.SubscriptionType).ToList();
        foreach (var each in all.Where(each => each.Text("topic")?.Split(':')[^1] == topic.AwsName)) store.Remove(each.Urn);
    }

    private void Require(GraphResource resource, IEnumerable<string> problems)
    {
        if (Refused.Contains(resource.Name)) throw new RefusedException("LimitExceeded: the account's quota does not allow it");
        if (problems.ToList() is [_, ..] found) throw new RefusedException(string.Join("; ", found));
    }
}
