namespace Quorum.Infra.Config;

// Validates who receives the alarms.
internal static partial class InfraConfigValidator
{
    internal const string TopicArnPattern = @"^arn:aws[a-z-]*:sns:[a-z0-9-]+:[0-9]{12}:[A-Za-z0-9_-]+\z";

    internal const string EmailPattern = @"^(?=.{1,254}\z)[A-Za-z0-9._%+'-]+@([A-Za-z0-9-]+\.)+[A-Za-z0-9-]{2,}\z";

    private static IEnumerable<Rule> AlarmTopic(InfraConfig config)
    {
        var topic = config.AlarmTopicArn;
        var isArn = Matches(topic, TopicArnPattern);
        yield return new(
            !isArn || PartOf(topic, ArnRegionIndex) == config.Region,
            "alarmTopicArn", topic,
            $"a topic in {config.Region}, because the SNS topic must be in the same region as the cluster's alarms");
    }

    private static IEnumerable<Rule> AlarmEmails(InfraConfig config)
    {
        foreach (var (address, count) in config.AlarmEmails.CountBy(each => each, StringComparer.OrdinalIgnoreCase))
            yield return new(count == 1, "alarmEmails", address, "each address only once, but your list repeats this address");
    }
}
