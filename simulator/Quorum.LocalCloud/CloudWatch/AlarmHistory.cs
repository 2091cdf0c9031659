using System.Text.Json;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Sns;

namespace Quorum.LocalCloud.CloudWatch;

internal sealed record HistoryItem(
    string AlarmName, DateTimeOffset Timestamp, string HistoryItemType, string HistorySummary, string HistoryData);

/// <summary>
/// Records alarm state changes and notifies each alarm's SNS topics. Only the alarm history shows whether a notification succeeded.
/// </summary>
internal sealed class AlarmHistory(World world)
{
    private const int MaxItems = 2000;

    /// <summary>The delay before alarm actions run. CloudWatch first responds to the call that changed the alarm state.</summary>
    private static readonly TimeSpan ActionDelay = TimeSpan.FromMilliseconds(100);

    private readonly Queue<HistoryItem> _items = new();

    public static string Arn(string? region, string? alarm) => $"arn:aws:cloudwatch:{region}:{World.Account}:alarm:{alarm}";

    /// <returns>The alarm's history items, oldest first.</returns>
    public List<HistoryItem> Of(string alarm) => [.. _items.Where(item => item.AlarmName == alarm)];

    public void RecordChange(Alarm alarm, (string State, string Reason) before, (string State, string Reason) after)
    {
        Add(alarm, "StateUpdate", $"Alarm updated from {before.State} to {after.State}", new
        {
            oldState = new { stateValue = before.State, stateReason = before.Reason },
            newState = new { stateValue = after.State, stateReason = after.Reason },
        });

        var topics = after.State switch { "ALARM" => alarm.AlarmActions, "OK" => alarm.OkActions, _ => [] };
        foreach (var topic in topics) world.Queue.After(ActionDelay, () => Notify(alarm, topic, after.State, after.Reason));
    }

    private void Notify(Alarm alarm, string topic, string state, string reason)
    {
        var subject = $"{state}: \"{alarm.Name}\" in {world.Region}";
        var text = $"{alarm.Description}\n\nReason: {reason}";
        var error = world.Get<TopicStore>().PublishAlarm(topic, Arn(world.Region, alarm.Name), subject, text);
        var summary = error is null
            ? $"Successfully executed action {topic}"
            : $"Failed to execute action {topic}. Received error: \"{error}\"";
        Add(alarm, "Action", summary, new { notificationResource = topic, error });
    }

    private void Add(Alarm alarm, string type, string summary, object data)
    {
        _items.Enqueue(new(alarm.Name, world.UtcNow, type, summary, JsonSerializer.Serialize(data, HostJson.Wire)));
        if (_items.Count > MaxItems) _items.Dequeue();
    }
}
