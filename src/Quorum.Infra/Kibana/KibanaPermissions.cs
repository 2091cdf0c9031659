using Quorum.Infra.Components;
using Quorum.Infra.Sessions;
using static Quorum.Infra.Components.Policy;

namespace Quorum.Infra.Kibana;

/// <summary>Defines the additional permissions of the deploy role when the cluster has Kibana.</summary>
internal static class KibanaPermissions
{
    public const string PolicyName = "deploy-kibana", BoundaryName = "kibana-boundary";

    public static string Deploy(InfraConfig config, string role, string[] subnets)
    {
        var policies = new[] { PolicyName, BoundaryName }
            .Select(name => config.IamArn("policy", name));
        var definitions = config.Arn("ecs", $"task-definition/{KibanaComponent.Family(config.ClusterName)}:*");
        var services = config.Arn("ecs", $"service/{config.ClusterName}/*");
        var tunnel = config.Arn("ssm", $"document/{TunnelDocument.KibanaName(config.ClusterName)}");

        return Document(
        [
            Allow(
                "KibanasImage",
                $"{DeployPolicies.EcrReadActions} {DeployPolicies.EcrPushActions}",
                [KibanaComponent.RepositoryArn(config)]),
            Allow("KibanaRunsOnFargate", "ecs:RegisterTaskDefinition TagResource", [definitions]),
            Allow(
                "KibanaRunsWithItsOwnRole",
                "iam:PassRole",
                [role],
                ("StringEquals", "iam:PassedToService", ["ecs-tasks.amazonaws.com"])),
            // Restrict the subnets, because a Fargate task could otherwise be launched in any subnet of the account.
            DenyServices("TasksStayInTheClustersSubnets", ("ForAnyValue:StringNotEquals", "ecs:subnet", subnets)),
            DenyServices("TasksGetNoPublicAddress", ("Bool", "ecs:auto-assign-public-ip", ["true"])),
            Allow("ReadsKibanasRoleAndPolicies", "iam:Get* List*", [role, .. policies]),
            Allow("TunnelsToKibana", "ssm:DescribeDocument* GetDocument ListTagsForResource StartSession", [tunnel]),
            .. When(config.KibanaCertificate != "", BalancerStatement(config)),
        ]);

        Statement DenyServices(string sid, (string, string, string[]) condition) =>
            Allow(sid, "ecs:CreateService UpdateService", [services], condition) with { Effect = "Deny" };
    }

    private static Statement BalancerStatement(InfraConfig config)
    {
        string[] kinds = ["loadbalancer/app", "listener/app", "targetgroup"];
        var arns = kinds.Select(kind => config.Arn("elasticloadbalancing", $"{kind}/{KibanaBalancer.AwsName(config)}/*"));
        return Allow(
            "KibanasBalancerStaysInternal",
            ProvisioningRights.ChangesBalancers,
            [.. arns],
            ("StringEqualsIfExists", "elasticloadbalancing:Scheme", ["internal"]));
    }
}
