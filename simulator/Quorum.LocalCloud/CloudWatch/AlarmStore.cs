using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.LocalCloud.Foundation;

namespace Quorum.LocalCloud.CloudWatch;

/// <summary>The alarms of the applied graph, and the metrics that they need. Their states begin anew with the process.</summary>
internal sealed class AlarmStore(World world) : IStatePart
{
    public const string Type = "aws:cloudwatch/metricAlarm:MetricAlarm";

    /// <summary>Three hours, the longest time that an alarm of infra/ looks back.</summary>
    private const int Kept = 36;

    private readonly List<Dictionary<string, double>> _reports = [[]];
    private readonly Dictionary<string, (string State, string Reason)> _states = new(StringComparer.Ordinal);
    private List<Alarm> _alarms = [];

    public string Name => "alarms";

    public IEnumerable<(Alarm Alarm, string State, string Reason)> All =>
        from alarm in _alarms
        let now = StateOf(alarm)
        select (alarm, now.State, now.Reason);

    /// <summary>From now on there are these alarms and no others.</summary>
    public void Replace(IEnumerable<(string Name, JsonObject Inputs)> alarms)
    {
        _alarms = [.. alarms.Select(each => Alarm.Read(each.Name, each.Inputs))];
        world.State.Changed(Name);
    }

    /// <param name="metric">See <see cref="Alarm.MetricKey"/>.</param>
    public void Put(string metric, double value) => _reports[^1][metric] = value;

    /// <summary>Judges every alarm by what was reported, and begins the next report. Changes stand in the log.</summary>
    public void EndReport()
    {
        foreach (var alarm in _alarms)
        {
            var (before, now) = (StateOf(alarm).State, alarm.Judge(_reports));
            _states[alarm.Name] = (now, alarm.Explain(_reports));
            if (before != now) world.Log.Write($"alarm {alarm.Name}: {before} → {now}: {alarm.Description}");
        }
        _reports.Add([]);
        if (_reports.Count > Kept) _reports.RemoveAt(0);
    }

    public void Write(Utf8JsonWriter writer) => JsonSerializer.Serialize(writer, _alarms);

    public void Read(JsonElement json) => _alarms = json.Deserialize<List<Alarm>>() ?? [];

    private (string State, string Reason) StateOf(Alarm alarm) =>
        _states.GetValueOrDefault(alarm.Name, ("INSUFFICIENT_DATA", "Unchecked: Initial alarm creation"));
}
