using Quorum.Infra;
using Quorum.Infra.Components;

return await InfraProgram.RunAsync();

class OwnResources : IOwnResources
{
    public void AddTo(Cluster cluster)
    {
        // Add resources of your own, with the cluster as their parent:
        //
        // _ = new Pulumi.Aws.CloudWatch.LogGroup(
        //     "audit",
        //     new() { Name = $"/quorum/{cluster.Config.ClusterName}/audit", Tags = cluster.Tags("audit") },
        //     new() { Parent = cluster });
    }
}
