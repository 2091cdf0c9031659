using Amazon.ECS;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;

namespace Quorum.Operations.Rotation;

/// <summary>Reads from ECS which certificates the slots have. It trusts no record in SSM, and needs no connection to the nodes.</summary>
internal sealed class CertificatesInEcs(ProvisionedCluster cluster)
{
    /// <summary>Returns the slots whose service or running task has other certificates or CAs than those of the given state.</summary>
    public Task<List<string>> OutdatedSlotsAsync(TlsState state, CancellationToken cancellation) => AwsFailures.Explain(
        "The slots' certificates could not be checked in ECS", "ecs:Describe*, ecs:List*", () => ReadAsync(state, cancellation));

    private async Task<List<string>> ReadAsync(TlsState state, CancellationToken cancellation)
    {
        cluster.Context.Facts.Discard();
        var ecs = cluster.Context.EcsCluster;
        var services = await cluster.Site.CurrentRevisionsAsync(cancellation);
        var tasks = await ecs.TasksAsync([DesiredStatus.RUNNING, DesiredStatus.STOPPED], cancellation);
        var running = tasks.Where(task => task.LastStatus != "STOPPED").ToLookup(task => task.Group, task => task.TaskDefinitionArn);

        var expectedSecrets = new TaskSecrets(cluster.Infra, state);
        var outdated = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var (slot, serviceRevision) in services)
        {
            foreach (var revision in running[$"service:{slot}"].Append(serviceRevision))
            {
                var definition = await ecs.DefinitionAsync(revision, cancellation);
                if (definition is null || !new Revision(definition).HasCertificates(expectedSecrets, slot)) outdated.Add(slot);
            }
        }

        return [.. outdated];
    }
}
