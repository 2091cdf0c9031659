using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Input.Values;
using Quorum.Features.History;
using Quorum.Features.Images.Config;
using Quorum.Foundation;
using Quorum.Rollout.Observing;

namespace Quorum.Pipeline.Plan.Guards;

/// <summary>Keeps a roll from changing a retention. A restarted node would apply it before anything could check its effect.</summary>
internal static class NodeRetentionGuard
{
    private const string OfFailures = NodeRetentions.Prefix + "failures_default";

    /// <summary>The only default that deletes, so that removing the setting can shorten a retention.</summary>
    private const string DefaultOfFailures = "30d";

    /// <returns>Null if no file that can set a retention has changed.</returns>
    public static async Task<Facts?> ReadAsync(GuardedRun run)
    {
        if (run.RemovalGuard is null) return null;

        var record = await run.RemovalGuard.ReadAsync(run.Cancellation);
        var deployed = record.History.ManifestById(record.Deployed.ManifestOf(StepKind.Nodes)) ?? Manifest.Empty;
        var changed = deployed.ChangesTo(run.Context.Desired.Nodes).ConvertAll(change => change.Item);
        if (!changed.Exists(item => item.Kind == ItemKind.File || NodeRetentions.IsRetention(item.Name))) return null;

        var facts = new Facts(run.Image.Source.Retentions, deployed, changed);
        try
        {
            if (record.Deployed.Nodes is null && await run.Context.Store.ReadBootstrappedAsync(run.Cancellation) is null) return facts;

            var cluster = await run.Context.FindClusterAsync(run.Cancellation);
            if (await cluster.WhyUnreachableAsync(run.LoginUse, run.Cancellation) is not null) return facts;

            var client = await cluster.ClientAsync(run.LoginUse, run.Cancellation);
            return facts with { Running = (await client.EffectiveSettingsAsync(run.Cancellation)).Layers };
        }
        catch (Exception failure) when (failure.IsClusterFailure)
        {
            return facts;
        }
    }

    public static Problem? Evaluate(Facts facts)
    {
        var refusals = facts.Wanted.Where(setting => !facts.IsDeployed(setting)).Select(setting => new Problem(
            $"images/elasticsearch/{setting.File} line {setting.Line}: {setting.Name}: {setting.Value} would change a retention by a roll",
            $"set {setting.Name} in cluster/settings.json instead, where Deploy checks its effect, and undo the change to the image"));
        var removal = new Problem(
            $"The image no longer sets {OfFailures}, so a roll would shorten that retention to {DefaultOfFailures}",
            $"put the line back, and deploy {OfFailures} in cluster/settings.json first; a later deployment can then drop the line");

        var refusal = Problem.ToException([.. refusals, facts.ShortensFailures ? removal : null]);
        return refusal is null ? null : Problem.Of(new HeldBackException(refusal.Message, refusal.Remedy));
    }

    /// <summary>Checks only the lines of <c>elasticsearch.yml</c>, because a saved plan has just a hash of the Dockerfile.</summary>
    public static Problem? CheckSince(Manifest earlier, Manifest wanted, IEnumerable<EffectiveSetting> retentions)
    {
        var changed = earlier.ChangesTo(wanted).Select(change => change.Item.Name);
        return Evaluate(new([.. retentions.IntersectBy(changed, setting => setting.Name)], Manifest.Empty, [])
        {
            Running = SettingLayers.Empty,
        });
    }

    /// <param name="Deployed">The files and settings of the nodes' image, which decide if the nodes cannot be asked.</param>
    internal sealed record Facts(IReadOnlyList<EffectiveSetting> Wanted, Manifest Deployed, List<Item> Changed)
    {
        public SettingLayers? Running { get; init; }

        public bool ShortensFailures => Wanted.All(setting => setting.Name != OfFailures) && (Running is null
            ? Changed.Contains(new(ItemKind.NodeSetting, OfFailures))
            : !Running.Persistent.ContainsKey(OfFailures)
                && EsValue.Milliseconds(Running.File.GetValueOrDefault(OfFailures, "")) > EsValue.Milliseconds(DefaultOfFailures));

        public bool IsDeployed(EffectiveSetting setting)
        {
            if (Running is not null) return Running.File.GetValueOrDefault(setting.Name) == setting.Value;

            var item = new Item(ItemKind.NodeSetting, setting.Name);
            return Deployed[item] == Manifest.Hash(setting.Value) || !Changed.Exists(each => each.Kind == ItemKind.File || each == item);
        }
    }
}
