using Pulumi;
using Pulumi.Aws.Sns;
using Quorum.Infra.Components;
using static Quorum.Infra.Components.Policy;

namespace Quorum.Infra.Alarms;

/// <summary>
/// The topic that mails the alarms to <see cref="InfraConfig.AlarmEmails"/>. It has no key. CloudWatch cannot use the
/// one that AWS manages, and under the cluster's own key no alarm would arrive on the day that key is disabled.
/// </summary>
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

        // A subscription is named by its address, so that nobody has to confirm again when the list changes.
        foreach (var address in config.AlarmEmails)
        {
            var args = new TopicSubscriptionArgs { Topic = Topic.Arn, Protocol = "email", Endpoint = address };
            _ = new TopicSubscription($"alarm-mail-{address}", args, Child);
        }

        RegisterOutputs();
    }

    public Topic Topic { get; }

    public static string Arn(InfraConfig config) => config.Arn("sns", NameOf(config));

    /// <summary>Returns the topics that the alarms notify: the team's own, this one, both or none.</summary>
    public static IEnumerable<string> Notified(InfraConfig config)
    {
        if (config.AlarmTopicArn.Length > 0) yield return config.AlarmTopicArn;
        if (config.AlarmEmails.Count > 0) yield return Arn(config);
    }

    /// <summary>Returns what the deploy role needs to keep the topic, to verify it and to send the test alarm.</summary>
    public static Statement[] DeployRights(InfraConfig config) => When(config.AlarmEmails.Count > 0,
        Allow("MailsOfTheAlarms",
            "sns:CreateTopic DeleteTopic Get* List* SetTopicAttributes Subscribe TagResource Unsubscribe UntagResource",
            [Arn(config)]),
        Allow("OnlyTheTestAlarm", "cloudwatch:DescribeAlarmHistory SetAlarmState",
            [config.Arn("cloudwatch", $"alarm:{Observability.TestAlarmName(config)}")]));

    /// <summary>Returns what the nightly role needs to notice that an address has unsubscribed.</summary>
    public static Statement[] NightlyRights(InfraConfig config) => When(config.AlarmEmails.Count > 0,
        Allow("WhoGetsTheAlarms", "sns:ListSubscriptionsByTopic", [Arn(config)]));

    // CreateTopic takes over a topic of the same name, and a team may well have called its own CLUSTER-alarms.
    private static string NameOf(InfraConfig config) => $"{config.ClusterName}_alarm-mails";

    private static string TopicPolicy(InfraConfig config)
    {
        var alarms = config.Arn("cloudwatch", $"alarm:{Observability.AlarmNames(config)}");
        var publish = Allow("AlarmsOfThisClusterOnly", "sns:Publish", [Arn(config)],
            ("ArnLike", "aws:SourceArn", [alarms]), ("StringEquals", "aws:SourceAccount", [config.AccountId]));
        return Document(publish with { Principal = ("Service", "cloudwatch.amazonaws.com") });
    }
}
