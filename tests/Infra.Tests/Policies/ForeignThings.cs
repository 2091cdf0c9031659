using Quorum.Infra;
using Quorum.Infra.Config;

namespace Infra.Tests.Policies;

/// <summary>One thing of somebody else's in the same account.</summary>
/// <param name="Service">Whose actions are for it, e.g. <c>ecs</c>.</param>
/// <param name="Context">What AWS says of the thing, and what a caller may choose freely.</param>
internal sealed record ForeignThing(string Service, string Arn, IReadOnlyDictionary<string, string> Context)
{
    /// <summary>Things of an EC2 action that it makes are not there yet, so they are nobody's.</summary>
    public bool IsMadeBy(string action) => Ec2RightsTests.All.FirstOrDefault(one => $"ec2:{one.Name}" == action) is { } made
        && !made.Uses.Any(kind => Arn.Contains($":{kind}/", StringComparison.Ordinal));
}

/// <summary>What other clusters have, and above all those whose names begin with this one's.</summary>
internal static class ForeignThings
{
    public static IEnumerable<ForeignThing> Beside(InfraConfig own) =>
        new[] { "es", "es-a1", "prod", own.Region }.Select(end => $"{own.ClusterName}-{end}").Append("another")
            .SelectMany(name => Of(own, own with { ClusterName = name }));

    private static IEnumerable<ForeignThing> Of(InfraConfig own, InfraConfig other)
    {
        var name = other.ClusterName;
        string[] services =
        [
            "autoscaling", "cloudwatch", "ec2", "ec2messages", "ecr", "ecs", "elasticloadbalancing", "iam", "kms", "logs", "route53", "s3",
            "ssm", "ssmmessages", "sts", "inspector2", "pricing", "sns",
        ];
        // Also the action itself, where AWS knows no resource for it.
        foreach (var service in services) yield return Thing(service, "*");
        foreach (var kind in Ec2RightsTests.All.SelectMany(action => action.Uses).Distinct())
        {
            yield return Thing("ec2", Regional("ec2", $"{kind}/x"), ("aws:ResourceTag/quorum:cluster", name));
            yield return Thing("ec2", Regional("ec2", $"{kind}/untagged"));
        }
        yield return Thing("ssm", Regional("ec2", "instance/x"),
            ("ssm:resourceTag/quorum:cluster", name), ("ssm:resourceTag/quorum:role", "bastion"));

        (string Service, string Name)[] regional =
        [
            ("autoscaling", $"autoScalingGroup:1:autoScalingGroupName/{name}-es-a1"),
            ("autoscaling", $"autoScalingGroup:1:autoScalingGroupName/{SlotSpec.AwsName(name, "es-hot-a1")}"),
            ("ecs", $"task-definition/{SlotSpec.AwsName(name, "es-hot-a1")}:1"),
            ("cloudwatch", $"alarm:{name}/es-a1/down"), ("cloudwatch", $"alarm:{name}-alarm"),
            ("cloudwatch", $"alarm:{name}/test"), ("sns", $"{name}_alarm-mails"),
            ("ecr", $"repository/{name}/elasticsearch"),
            ("ecs", $"cluster/{name}"), ("ecs", $"service/{name}/es-a1"), ("ecs", $"task/{name}/1"),
            ("ecs", $"container-instance/{name}/1"), ("ecs", $"task-definition/{name}-es-a1:1"),
            ("elasticloadbalancing", $"loadbalancer/net/{name}-es/1"), ("elasticloadbalancing", $"listener/net/{name}-es/1/1"),
            ("elasticloadbalancing", $"targetgroup/{name}-es/1"),
            ("kms", "key/other"), ("kms", $"alias/{name}"),
            ("logs", $"log-group:{other.LogGroup}:log-stream:x"),
            ("ssm", $"parameter{other.ParameterPath}/elastic-password"), ("ssm", $"parameter{other.CaPath}/current"),
            ("ssm", $"document/{name}-smoke"), ("ssm", $"document/{name}-tunnel"), ("ssm", "session/somebody-1"),
        ];
        foreach (var (service, rest) in regional)
            yield return Thing(service, Regional(service, rest), ("ecs:cluster", Regional("ecs", $"cluster/{name}")));

        foreach (var role in new[] { "deploy", "nightly", "instance", "bastion", "execution", "task" })
        {
            yield return Thing("iam", $"arn:aws:iam::{other.AccountId}:role/{other.RoleName(role)}");
            yield return Thing("sts", $"arn:aws:iam::{other.AccountId}:role/{other.RoleName(role)}");
        }

        yield return Thing("iam", $"arn:aws:iam::{other.AccountId}:role/aws-service-role/ecs.amazonaws.com/AWSServiceRoleForECS");
        yield return Thing("iam", $"arn:aws:iam::{other.AccountId}:instance-profile/{other.RoleName("instance")}");
        yield return Thing("iam", $"arn:aws:iam::{other.AccountId}:policy/{other.RoleName("boundary")}");
        yield return Thing("route53", "arn:aws:route53:::hostedzone/other");
        yield return Thing("s3", $"arn:aws:s3:::{other.SnapshotBucket}");
        yield return Thing("s3", $"arn:aws:s3:::{other.SnapshotBucket}/index-0");

        string Regional(string service, string rest) => $"arn:aws:{service}:{other.Region}:{other.AccountId}:{rest}";

        ForeignThing Thing(string service, string arn, params (string Key, string Value)[] said)
        {
            var context = new Dictionary<string, string>
            {
                ["aws:RequestTag/quorum:cluster"] = own.ClusterName,
                ["cloudwatch:namespace"] = "Quorum",
                ["iam:AWSServiceName"] = "ecs.amazonaws.com",
                ["iam:PassedToService"] = "ec2.amazonaws.com",
                ["kms:GrantIsForAWSResource"] = "true",
                ["kms:ViaService"] = $"ssm.{own.Region}.amazonaws.com",
            };
            foreach (var (key, value) in said) context[key] = value;
            return new(service, arn, context);
        }
    }
}
