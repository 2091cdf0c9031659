using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Quorum.Base.Stack;

/// <summary>
/// Lets Destroy continue past resources whose deletion the account denies, and past those that they still use, by removing them from the
/// stack. Volumes, buckets and keys are never removed, because the user asked for their data to be deleted and would believe that it was.
/// </summary>
internal sealed class DeniedDeletions(ClusterStack stack)
{
    private static readonly string[] DataTypes = [AwsTypes.Volume, AwsTypes.Bucket, AwsTypes.Key];

    /// <summary>The types that AWS does not delete while another resource uses them, such as a role's boundary or a subnet's VPC.</summary>
    private static readonly string[] BlockableTypes =
        ["aws:iam/policy:Policy", AwsTypes.Role, "aws:ec2/vpc:Vpc", AwsTypes.Subnet, AwsTypes.SecurityGroup];

    public int ForgottenCount { get; private set; }

    /// <param name="keptUrns">The resources that Destroy does not try to delete.</param>
    /// <returns>False if the failure has no denied deletion that could be skipped.</returns>
    /// <exception cref="StackException">The user has not allowed each of them to be skipped.</exception>
    public async Task<bool> TryForgetAsync(StackException failure, IReadOnlyList<string> keptUrns, CancellationToken cancellation)
    {
        var denied = failure.DeniedDeletionsIn(stack.State.Graph).FindAll(resource => !DataTypes.Contains(resource.Type));
        if (denied.Count == 0) return false;

        await stack.ReadAsync(cancellation);
        if (!denied.Select(Adoption.AllowValueFor).All(stack.Settings.Consent.AllowsThisRun))
            throw new StackException(failure.Message, failure.Remedy.Then(SkipAdvice(denied, keptUrns)), failure);

        // Warn first, because nothing remembers these resources after the edit.
        foreach (var resource in denied)
            stack.Log.Warn($"{resource.Name} ({resource.Id}) stays in AWS, which refuses its deletion. It is no longer part of the stack");

        await stack.EditStateAsync(new() { ToForget = denied.ConvertAll(resource => resource.Urn) }, cancellation);
        ForgottenCount += denied.Count;
        return true;
    }

    // Pulumi stops at its first failures, and a policy usually denies a whole type. Naming all of that type saves a run for each.
    private Remedy SkipAdvice(List<GraphResource> denied, IReadOnlyList<string> keptUrns)
    {
        var alike = stack.State.Graph.Resources.Where(resource => denied.Exists(each => each.Type == resource.Type));
        var names = alike.SelectMany(WithBlocked).ExceptBy(keptUrns, resource => resource.Urn).Select(Adoption.AllowValueFor);
        var command = stack.Settings.Consent.CommandWithAllow(names);
        return $"or delete the rest of the stack, while what AWS refuses to delete stays in AWS and may still be billed: {command}";
    }

    /// <summary>Adds what a resource may keep AWS from deleting. Each of those is still forgotten only if AWS really refuses.</summary>
    private IEnumerable<GraphResource> WithBlocked(GraphResource resource) => stack.State.Graph.Resources
        .Where(used => resource.Dependencies.Contains(used.Urn) && BlockableTypes.Contains(used.Type))
        .SelectMany(WithBlocked)
        .Prepend(resource);
}
