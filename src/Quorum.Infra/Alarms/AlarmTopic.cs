using Pulumi;
using Pulumi.Aws.Sns;
using Quorum.Infra.Components;
using static Quorum.Infra.Components.Policy;

namespace Quorum.Infra.Alarms;

/// <summary>The SNS topic that emails alarms to <see cref="InfraConfig.AlarmEmails"/>.</summary>
/// <remarks>
/// The topic is not encrypted, because no available key is suitable. With the AWS-managed key, CloudWatch could not publish to the topic.
/// With the cluster's KMS key, disabling that key would silence all alarms.
/// </remarks>
internal sealed class AlarmTopic : Part
{
    public AlarmTopic(InfraConfig config, Resource parent) : base("AlarmTopic", "alarm-mails", config, parent)
    {
        Topic = new("alarm-topic", new()
        {
            Name = NameOf(config),
            Policy = TopicPolicy(config),
            Tags = Tags("alarms"),
        }, Child);

        // Each subscription is named after its email address, so that existing recipients need not confirm again when the list changes.
        foreach (var address in config.AlarmEmails)
        {
            var args = new TopicSubscriptionArgs { Topic = Topic.Arn, Protocol = "email", Endpoint = address };
            _ = new TopicSubscription($"alarm-mail-{address}", args, Child);
        }

        RegisterOutputs();
    }

    public Topic Topic { get; }

    public static string Arn(InfraConfig config) => config.Arn("sns", NameOf(config));

    /// <summary>Returns the topics that the alarms notify: the team's topic and the email topic, each only if configured.</summary>
    public static IEnumerable<string> NotifiedTopics(InfraConfig config)
    {
        if (config.AlarmTopicArn.Length > 0) yield return config.AlarmTopicArn;
        if (config.AlarmEmails.Count > 0) yield return Arn(config);
    }

    /// <summary>Returns the permissions that the deploy role needs to manage and verify the topic, and to send the test alarm.</summary>
    public static Statement[] DeployPermissions(InfraConfig config) => When(config.AlarmEmails.Count > 0,
        Allow("MailsOfTheAlarms",
            "sns:CreateTopic DeleteTopic Get* List* SetTopicAttributes Subscribe TagResource Unsubscribe UntagResource",
            [Arn(config)]),
        Allow("OnlyTheTestAlarm", "cloudwatch:DescribeAlarmHistory SetAlarmState",
            [config.Arn("cloudwatch", $"alarm:{Observability.TestAlarmName(config)}")]));

    /// <summary>Returns the permissions that the nightly smoke test's IAM role needs to detect that a recipient has unsubscribed.</summary>
    public static Statement[] NightlyPermissions(InfraConfig config) => When(config.AlarmEmails.Count > 0,
        Allow("WhoGetsTheAlarms", "sns:ListSubscriptionsByTopic", [Arn(config)]));

    // Avoid the obvious name CLUSTER-alarms. A team may already have such a topic, and CreateTopic would take it over.
    private static string NameOf(InfraConfig config) => $"{config.ClusterName}_alarm-mails";

    private static string TopicPolicy(InfraConfig config)
    {
        var alarmArnPattern = config.Arn("cloudwatch", $"alarm:{Observability.AlarmNames(config)}");
        var publishStatement = Allow("AlarmsOfThisClusterOnly", "sns:Publish", [Arn(config)],
            ("ArnLike", "aws:SourceArn", [alarmArnPattern]), ("StringEquals", "aws:SourceAccount", [config.AccountId]));
        return Document(publishStatement with { Principal = ("Service", "cloudwatch.amazonaws.com") });
    }
}
