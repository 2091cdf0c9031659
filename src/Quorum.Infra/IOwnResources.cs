using Pulumi;
using Quorum.Infra.Components;

namespace Quorum.Infra;

/// <summary>
/// Adds a team's own resources. Every class in <c>infra/</c> that implements this is called once the cluster is
/// defined.
/// </summary>
public interface IOwnResources
{
    /// <param name="cluster">Make it the parent of what you add, or of your component.</param>
    void AddTo(Cluster cluster);

    /// <summary>Sees each resource before it is made, as a transformation of Pulumi does.</summary>
    /// <returns>The resource's new arguments and options, or null to leave it as it is.</returns>
    ResourceTransformationResult? Transform(InfraConfig config, ResourceTransformationArgs resource) => null;
}
