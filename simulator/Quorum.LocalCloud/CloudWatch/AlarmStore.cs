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

    private static readonly TimeSpan NextEvaluation = TimeSpan.FromSeconds(3);

    private readonly List<Dictionary<string, double>> _reports = [[]];
    private readonly Dictionary<string, (string State, string Reason)> _states = new(StringComparer.Ordinal);
    private List<Alarm> _alarms = [];

    public string Name => "alarms";

    public AlarmHistory History { get; } = new(world);

    public IEnumerable<(Alarm Alarm, string State, string Reason)> All =>
        from alarm in _alarms.OrderBy(alarm => alarm.Name, StringComparer.Ordinal)
        let now = StateOf(alarm)
        select (alarm, now.State, now.Reason);

    public void Put(string name, JsonObject inputs)
    {
        Remove(name);
        _alarms.Add(Alarm.Read(name, inputs));
    }

    public void Remove(string name)
    {
        _alarms.RemoveAll(alarm => alarm.Name == name);
        world.State.Changed(Name);
    }

    /// <param name="metric">See <see cref="Alarm.MetricKey"/>.</param>
    public void Put(string metric, double value) => _reports[^1][metric] = value;

    /// <summary>Judges every alarm by what was reported, and begins the next report. Changes stand in the log.</summary>
    public void EndReport()
    {
        foreach (var alarm in _alarms) Change(alarm, alarm.Judge(_reports), alarm.Explain(_reports));
        _reports.Add([]);
        if (_reports.Count > Kept) _reports.RemoveAt(0);
    }

    /// <summary>Sets a state until the next evaluation, which must also come where no slot reports.</summary>
    public void Set(Alarm alarm, string state, string reason)
    {
        Change(alarm, state, reason);
        world.Queue.After(NextEvaluation, () =>
        {
            var ended = _reports[..^1];
            if (StateOf(alarm) == (state, reason)) Change(alarm, alarm.Judge(ended), alarm.Explain(ended));
        });
    }

    public void Write(Utf8JsonWriter writer) => JsonSerializer.Serialize(writer, _alarms);

    public void Read(JsonElement json) => _alarms = json.Deserialize<List<Alarm>>() ?? [];

    private void Change(Alarm alarm, string state, string reason)
    {
        var before = StateOf(alarm);
        _states[alarm.Name] = (state, reason);
        if (before.State == state) return;

        world.Log.Write($"alarm {alarm.Name}: {before.State} → {state}: {alarm.Description}");
        History.RecordChange(alarm, before, (state, reason));
    }

    private (string State, string Reason) StateOf(Alarm alarm) =>
        _states.GetValueOrDefault(alarm.Name, ("INSUFFICIENT_DATA", "Unchecked: Initial alarm creation"));
}
