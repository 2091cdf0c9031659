using System.Security.Cryptography;
using System.Text.Json;
using Quorum.LocalCloud.Foundation;

namespace Quorum.LocalCloud.Sns;

/// <summary>The deployed SNS topics and their subscriptions.</summary>
internal sealed class TopicStore(World world) : IStatePart
{
    public const string NoSuchTopic = "Topic does not exist";

    private const int TokenLength = 64;

    private static readonly TimeSpan TimeToConfirm = TimeSpan.FromDays(2);

    private List<Topic> _topics = [];
    private List<Subscription> _subscriptions = [];

    public string Name => "topics";

    public Topic? Find(string arn) => _topics.Find(topic => topic.Arn == arn);

    public List<Subscription> SubscriptionsOf(string topic) =>
        _subscriptions.FindAll(each => each.To.Topic == topic && !HasExpired(each));

    /// <summary>Replaces all topics with the given list, and sends a confirmation request to each new recipient.</summary>
    public void Replace(List<Topic> topics, List<Recipient> recipients)
    {
        if (topics.Count == 0 && _topics.Count == 0) return;

        _topics = topics;
        _subscriptions.RemoveAll(each => HasExpired(each) || Find(each.To.Topic) is null);

        // SNS cannot delete a subscription that is not confirmed.
        _subscriptions.RemoveAll(each => each.Token is null && !recipients.Contains(each.To));

        var added = recipients.Except(_subscriptions.Select(each => each.To)).ToList();
        foreach (var recipient in added.Where(each => Find(each.Topic) is not null)) Subscribe(recipient);
        world.State.Changed(Name);
    }

    /// <summary>Returns false if the recipient's topic exists but the subscription has expired or was removed.</summary>
    public bool IsStillSubscribed(Recipient recipient) =>
        Find(recipient.Topic) is null || _subscriptions.Exists(each => each.To == recipient && !HasExpired(each));

    /// <returns>False if the token is invalid, has expired or has already been used.</returns>
    public bool Confirm(string token)
    {
        var position = _subscriptions.FindIndex(each => each.Token == token && !HasExpired(each));
        if (position < 0) return false;

        _subscriptions[position] = _subscriptions[position] with { Token = null };
        world.State.Changed(Name);
        return true;
    }

    /// <returns>False when there is no such subscription.</returns>
    public bool Unsubscribe(string arn)
    {
        if (_subscriptions.RemoveAll(each => each.Arn == arn && each.Token is null) == 0) return false;

        world.State.Changed(Name);
        return true;
    }

    /// <returns>The reason why publishing failed, or null on success. SNS reports success even if the topic has no subscribers.</returns>
    public string? PublishAlarm(string topicArn, string alarmArn, string subject, string text)
    {
        if (Find(topicArn) is not { } topic) return NoSuchTopic;
        if (topic.PublishError(alarmArn) is { } refusal) return refusal;

        foreach (var confirmed in SubscriptionsOf(topicArn).Where(each => each.Token is null))
        {
            var link = $"http://127.0.0.1:{world.Port}{SnsArea.UnsubscribePath}?SubscriptionArn={confirmed.Arn}";
            Mailboxes.Deliver(world, confirmed.To, subject, $"{text}\n\nTo unsubscribe, open {link}");
        }

        return null;
    }

    public void Write(Utf8JsonWriter writer) => JsonSerializer.Serialize(writer, new SavedTopics(_topics, _subscriptions));

    public void Read(JsonElement json) => (_topics, _subscriptions) = json.Deserialize<SavedTopics>() ?? new([], []);

    private void Subscribe(Recipient recipient)
    {
        var token = RandomNumberGenerator.GetHexString(TokenLength, lowercase: true);
        _subscriptions.Add(new(recipient, $"{recipient.Topic}:{Guid.NewGuid()}", world.UtcNow, token));

        var link = $"http://127.0.0.1:{world.Port}{SnsArea.ConfirmationPath}?Token={token}";
        var text = $"To get the messages of {recipient.Topic}, open this link within two days:\n{link}";
        Mailboxes.Deliver(world, recipient, "AWS Notification - Subscription Confirmation", text);
    }

    private bool HasExpired(Subscription subscription) =>
        subscription.Token is not null && world.UtcNow - subscription.Made > TimeToConfirm;

    private sealed record SavedTopics(List<Topic> Topics, List<Subscription> Subscriptions);
}
