using System.Text.RegularExpressions;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Running;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Infra.Config;

namespace Quorum.Base.Stack;

/// <summary>
/// Leaves a volume unchanged for this run if EBS refuses to modify it, so that the rest of the update can be applied. EBS allows only a few
/// modifications of a volume per day, and only one at a time.
/// </summary>
internal sealed partial class HeldVolumes(StageContext context)
{
    private readonly SortedDictionary<string, string> _reasons = new(StringComparer.Ordinal);

    [GeneratedRegex(@"(?<slot>es-[a-z0-9-]+)-data: .*?(?<code>VolumeModification\w+Exceeded|IncorrectModificationState)")]
    private static partial Regex RefusalPattern { get; }

    /// <summary>Remembers each volume that EBS refused to modify in a failed update. Returns true if any was not yet known.</summary>
    public bool TryAdd(StackException failure)
    {
        var previousCount = _reasons.Count;
        foreach (Match refusal in RefusalPattern.Matches(failure.Message))
            _reasons[refusal.Groups["slot"].Value] = refusal.Groups["code"].Value;

        return _reasons.Count > previousCount;
    }

    public StackKeeping Wrap(StackKeeping adjustSettings) => async (present, cancellation) =>
    {
        var settings = await adjustSettings(present, cancellation);
        if (_reasons.Count == 0) return settings;

        var kept = settings.Infra.Kept with { Held = await ReadAsync(cancellation) };
        return settings with { Infra = settings.Infra with { KeptSlots = kept.ToText() } };
    };

    /// <summary>Failing at once would block every roll until EBS allows the change, which can take a day.</summary>
    public Problem? DescribeUndone()
    {
        if (_reasons.Count == 0) return null;

        var volumes = Words.List(_reasons.Keys.Select(DriftGuard.VolumeOf));
        return new(
            $"EBS refuses to change {volumes} now ({Words.List(_reasons.Values.Distinct())}). All other changes were applied",
            $"EBS allows four changes per volume in 24 hours, one at a time; try again later with {Advice.ProvisionInfra}");
    }

    private async Task<Dictionary<string, HeldVolume>> ReadAsync(CancellationToken cancellation)
    {
        var volumes = await context.Aws.Ec2.RequireSlotVolumesAsync(context.Settings.ClusterName, cancellation);
        var held =
            from volume in volumes
            let slot = volume.Tags.Value(TaggedInstances.SlotTag)!
            where _reasons.ContainsKey(slot)
            orderby volume.IsAttached() descending
            select (slot, new HeldVolume((int?)volume.Size ?? 0, (int?)volume.Iops ?? 0, (int?)volume.Throughput ?? 0));
        return held.DistinctBy(each => each.slot).ToDictionary();
    }
}
