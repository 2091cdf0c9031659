using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Features.Declarations.Simulation;

namespace Quorum.Features.Declarations.Deploying;

/// <summary>Validates the changed templates, component templates and pipelines with Elasticsearch's simulate APIs.</summary>
internal static class DeclarationsSimulation
{
    /// <summary>
    /// Returns Elasticsearch's errors for the changed definitions, and the reason if the check could not be completed.
    /// </summary>
    public static async Task<(List<RefusedDefinition> Refusals, string? WhySkipped)> RefusalsAsync(
        ProvisionedCluster cluster,
        ClusterContent content,
        IReadOnlyList<Definition> declared,
        CancellationToken cancellation)
    {
        var simulator = new Simulator(() => cluster.ClientAsync(ClusterUse.Admin, cancellation), content);
        var refusals = new List<RefusedDefinition>();
        try
        {
            await foreach (var refusal in simulator.RefusalsAsync(declared, cancellation)) refusals.Add(refusal);
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            // Elasticsearch's simulate APIs are called as the superuser, whose password a person with read-only access cannot get. Report
            // the validation as skipped, so that Plan still works for that person.
            return (refusals, error.Message.ReplaceLineEndings(" "));
        }

        return (refusals, null);
    }
}
