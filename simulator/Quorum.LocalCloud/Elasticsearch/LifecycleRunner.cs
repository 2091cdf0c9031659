using System.Globalization;
using System.Text.Json.Nodes;
using Quorum.LocalCloud.Foundation;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>
/// Takes indices through the phases of their policies. Only some actions are modelled, so it runs only while the cluster setting
/// <see cref="PollIntervalSetting"/> is set.
/// </summary>
internal sealed class LifecycleRunner(World world, ClusterModel model, Rest rest)
{
    public const string PollIntervalSetting = "indices.lifecycle.poll_interval", SkipSetting = "index.lifecycle.skip";

    private const string Complete = "complete";

    private static readonly string[] Phases = ["new", "hot", "warm", "cold", "frozen", "delete"];

    /// <summary>How often those steps run that Elasticsearch runs on every new cluster state.</summary>
    private static readonly TimeSpan TickInterval = TimeSpan.FromSeconds(1);

    private readonly HashSet<ClusterState> _polledClusters = [];

    private long NowMillis => world.UtcNow.ToUnixTimeMilliseconds();

    public static long AgeOriginOf(IndexState index, LifecycleProgress progress) =>
        NumericSetting(index, "index.lifecycle.origination_date") is >= 0 and var originationDate ? originationDate : progress.Date;

    public static long? NumericSetting(IndexState index, string setting) =>
        index.Settings.TryGetValue(setting, out var text) ? long.Parse(text, CultureInfo.InvariantCulture) : null;

    /// <summary>Starts the polls if they are due. It is called under the world's lock, after each change of metadata.</summary>
    public void SchedulePolls(ClusterState state)
    {
        if (state.Setting(PollIntervalSetting) is not null && _polledClusters.Add(state))
            world.Queue.After(TickInterval, () => Run(state, model.Now));
    }

    private void Run(ClusterState state, TimeSpan lastPoll)
    {
        if (TimeValue.Parse(state.Setting(PollIntervalSetting)) is not { } interval)
        {
            _polledClusters.Remove(state);
            return;
        }

        var isPoll = model.Now - lastPoll >= interval;
        if (state is { IlmMode: "RUNNING", Master: { } master } && model.HasMaster(master))
        {
            foreach (var index in state.Indices.ToList()) Advance(state, index, isPoll);
        }

        var polledAt = isPoll ? model.Now : lastPoll;
        world.Queue.After(TickInterval, () => Run(state, polledAt));
    }

    private void Advance(ClusterState state, IndexState index, bool isPoll)
    {
        if (!index.Settings.TryGetValue("index.lifecycle.name", out var name) || index.Settings.GetValueOrDefault(SkipSetting) == "true")
            return;
        if (!state.Definitions.TryGetValue(Definitions.Ilm + name, out var policy)) return;

        var phases = JsonNode.Parse(policy)!["policy"]!["phases"]!;
        var progress = index.Outline.Lifecycle ?? new("new", Complete, Complete, NumericSetting(index, "index.creation_date") ?? NowMillis);
        while (state.Indices.Contains(index))
        {
            var steps = new LifecycleSteps(model, rest, state, index, NowMillis);
            var next = progress.Action == Complete ? EnterNextPhase(index, progress, phases) : steps.RunStep(progress, isPoll);
            if (next is null) break;

            progress = next;
            isPoll = false;
        }

        if (progress != index.Outline.Lifecycle) model.PutLifecycle(state.Master!, index, progress);
    }

    private LifecycleProgress? EnterNextPhase(IndexState index, LifecycleProgress progress, JsonNode phases)
    {
        var name = Phases.SkipWhile(phase => phase != progress.Phase).Skip(1).FirstOrDefault(phase => phases[phase] is not null);
        if (name is null) return null;

        var age = TimeSpan.FromMilliseconds(NowMillis - AgeOriginOf(index, progress));
        if (age < TimeValue.Parse($"{phases[name]!["min_age"]}")) return null;

        return LifecycleSteps.FirstStep(progress with { Phase = name, CachedPhase = phases[name]!.ToJsonString() });
    }
}
