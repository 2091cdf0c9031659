using Pulumi;
using Quorum.Infra.Components;

namespace Quorum.Infra;

/// <summary>
/// Adds a team's own resources. Every class in <c>infra/</c> that implements this is called once the cluster is
/// defined.
/// </summary>
public interface IOwnResources
{
    /// <summary>Adds your resources.</summary>
    /// <param name="cluster">The cluster. Use it as the parent of the resources or the component that you add.</param>
    void AddTo(Cluster cluster);

    /// <summary>Lets you change each resource before it is created, like a Pulumi transformation.</summary>
    /// <returns>The resource's new arguments and options, or null to leave the resource unchanged.</returns>
    ResourceTransformationResult? Transform(InfraConfig config, ResourceTransformationArgs resource) => null;
}
