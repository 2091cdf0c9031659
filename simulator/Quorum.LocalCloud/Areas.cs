using Microsoft.AspNetCore.Builder;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud;

/// <summary>
/// The areas of the embedded AWS, in the order they register; each one line, so that an area is added without touching another.
/// </summary>
internal static class Areas
{
    public static void All(WebApplication app, World world, AwsOperations operations)
    {
        Ssm.SsmArea.Map(world, operations);
        Ssm.RelocatedCertificates.Renew(world);
        Ssm.CommandArea.Map(app, world, operations);
        Ssm.SessionArea.Map(app, world, operations);
        Iam.StsArea.Map(app, world, operations);
        Logs.LogsArea.Map(world, operations);
        Sns.SnsArea.Map(app, world, operations);
        CloudWatch.AlarmArea.Map(world, operations);
        // It judges the right, and then refuses: this AWS has no prices.
        operations.AddService("AWSPriceListService", "pricing", r => [new($"pricing:{r.Operation}", Right.Any)]);
        Ecs.EcsArea.Map(world, operations);
        Apply.ApplyArea.Map(app, world);
        Network.PublishedPort.Map(app, world);
        Ec2.Ec2Area.Map(world, operations);
        Ec2.ScheduledEvents.Map(app, world, operations);
        Ec2.ServiceQuotas.Map(app, world, operations);
        Ec2.AutoScalingArea.Map(world, operations);
        Apply.LookupArea.Map(world, operations);
        Apply.GroupArea.Map(world, operations);
        Apply.BucketArea.Map(world, operations);
        Oci.RegistryArea.Map(app, world);
        Ecr.EcrArea.Map(app, world, operations);
        Elasticsearch.ElasticsearchArea.Map(app, world);
        Containers.RuntimeArea.Map(world);
        Kibana.SimulatedKibana.Map(world);
        Kibana.ApplicationBalancers.Map(app, world, operations);
        Faults.FaultArea.Map(app, world);
    }
}
