using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Iam;

namespace Quorum.LocalCloud.Sns;

/// <param name="Policy">The topic policy. Null means the SNS default, which allows alarms in the same account to publish.</param>
/// <param name="KeyPolicy">The policy of the topic's KMS key, or null if the topic is not encrypted.</param>
internal sealed record Topic(string Arn, string? Policy, string? KeyPolicy)
{
    /// <returns>Why CloudWatch cannot publish this alarm, or null when it can.</returns>
    public string? PublishError(string alarmArn)
    {
        var context = new Dictionary<string, string>
        {
            ["aws:SourceArn"] = alarmArn,
            ["aws:SourceAccount"] = World.Account,
            ["aws:SourceOwner"] = World.Account,
        };
        if (!Allows(Policy, "sns:Publish", Arn))
            return $"Resource: {alarmArn} is not authorized to perform: SNS:Publish on resource: {Arn}";

        var mayUseKey = Allows(KeyPolicy, "kms:GenerateDataKey", "*") && Allows(KeyPolicy, "kms:Decrypt", "*");
        return mayUseKey ? null : "CloudWatch Alarms does not have authorization to access the SNS topic encryption key.";

        bool Allows(string? policy, string action, string resource) => policy is null
            || PolicyEvaluator.Evaluate([policy], action, resource, context, ["cloudwatch.amazonaws.com"]) == Ruling.Allowed;
    }
}

internal sealed record Recipient(string Topic, string Protocol, string Endpoint);

/// <param name="Token">The confirmation token, or null once the subscription is confirmed.</param>
internal sealed record Subscription(Recipient To, string Arn, DateTimeOffset Made, string? Token);
