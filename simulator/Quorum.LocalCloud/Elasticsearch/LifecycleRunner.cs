using System.Globalization;
using System.Text.Json.Nodes;
using Quorum.LocalCloud.Foundation;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>
/// Takes indices through the phases of their policies. Only some actions are modelled, so it runs only while the cluster setting
/// <see cref="PollInterval"/> is set.
/// </summary>
internal sealed class LifecycleRunner(World world, ClusterModel model, Rest rest)
{
    public const string PollInterval = "indices.lifecycle.poll_interval", SkipSetting = "index.lifecycle.skip";

    private const string Complete = "complete";

    private static readonly string[] Phases = ["new", "hot", "warm", "cold", "frozen", "delete"];

    /// <summary>How often those steps run that Elasticsearch runs on every new cluster state.</summary>
    private static readonly TimeSpan TickInterval = TimeSpan.FromSeconds(1);

    private readonly HashSet<ClusterState> _polledClusters = [];

    private long Now => world.UtcNow.ToUnixTimeMilliseconds();

    public static long DateOf(IndexState index, LifecycleProgress progress) =>
        Number(index, "index.lifecycle.origination_date") is >= 0 and var given ? given : progress.Date;

    public static long? Number(IndexState index, string setting) =>
        index.Settings.TryGetValue(setting, out var text) ? long.Parse(text, CultureInfo.InvariantCulture) : null;

    /// <summary>Starts the polls if they are due. It is called under the world's lock, after each change of metadata.</summary>
    public void SchedulePolls(ClusterState state)
    {
        if (state.Setting(PollInterval) is not null && _polledClusters.Add(state))
            world.Queue.After(TickInterval, () => Run(state, model.Now));
    }

    private void Run(ClusterState state, TimeSpan lastPoll)
    {
        if (TimeValue.Parse(state.Setting(PollInterval)) is not { } interval)
        {
            _polledClusters.Remove(state);
            return;
        }

        var isPoll = model.Now - lastPoll >= interval;
        if (state is { IlmMode: "RUNNING", Master: { } master } && model.HasMaster(master))
        {
            foreach (var index in state.Indices.ToList()) Advance(state, index, isPoll);
        }

        var polled = isPoll ? model.Now : lastPoll;
        world.Queue.After(TickInterval, () => Run(state, polled));
    }

    private void Advance(ClusterState state, IndexState index, bool isPoll)
    {
        if (!index.Settings.TryGetValue("index.lifecycle.name", out var name) || index.Settings.GetValueOrDefault(SkipSetting) == "true")
            return;
        if (!state.Definitions.TryGetValue(Definitions.Ilm + name, out var policy)) return;

        var phases = JsonNode.Parse(policy)!["policy"]!["phases"]!;
        var progress = index.Outline.Lifecycle ?? new("new", Complete, Complete, Number(index, "index.creation_date") ?? Now);
        while (state.Indices.Contains(index))
        {
            var steps = new LifecycleSteps(model, rest, state, index, Now);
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

        var age = TimeSpan.FromMilliseconds(Now - DateOf(index, progress));
        if (age < TimeValue.Parse($"{phases[name]!["min_age"]}")) return null;

        return LifecycleSteps.First(progress with { Phase = name, CachedPhase = phases[name]!.ToJsonString() });
    }
}
