using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Sns;

namespace Quorum.LocalCloud.Apply;

/// <summary>Reads the SNS topics from a resource graph, including topics that a team has added.</summary>
internal static class GraphTopics
{
    public const string TopicType = "aws:sns/topic:Topic";
    public const string SubscriptionType = "aws:sns/topicSubscription:TopicSubscription";

    public static List<Topic> Topics(Graph graph) => [.. graph.OfType(TopicType).Select(topic => Read(graph, topic))];

    public static List<Recipient> Subscriptions(Graph graph) => [.. graph.OfType(SubscriptionType).Select(RecipientOf)];

    public static Recipient RecipientOf(GraphResource subscription) =>
        new(subscription.Text("topic") ?? "", subscription.Text("protocol") ?? "", subscription.Text("endpoint") ?? "");

    private static Topic Read(Graph graph, GraphResource topic)
    {
        var arn = $"arn:aws:sns:{graph.Region}:{World.Account}:{topic.AwsName}";
        var topicPolicy = graph.OfType("aws:sns/topicPolicy:TopicPolicy").FirstOrDefault(each => each.Text("arn") == arn);
        var key = topic.Text("kmsMasterKeyId");
        return new(arn, (topicPolicy ?? topic).Text("policy"), key is null ? null : KeyPolicy(graph.StackContaining(topic), key));
    }

    /// <returns>The key policy. For a key that is not in the graph, such as an AWS managed key, the policy allows nothing.</returns>
    private static string KeyPolicy(Graph graph, string key)
    {
        var alias = graph.OfType("aws:kms/alias:Alias").FirstOrDefault(each => each.AwsName == key.Split(':')[^1]);
        var id = (alias?.Text("targetKeyId") ?? key).Split(":key/")[^1];
        return graph.ById("aws:kms/key:Key", id)?.Text("policy") ?? "{}";
    }
}
