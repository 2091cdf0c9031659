using Nuke.Common;
using Quorum.Pipeline;

namespace Quorum.Build;

/// <summary>Breaking things on purpose, while everybody is watching.</summary>
public interface IDrill : ILocalCloud
{
    [Parameter("Drill: what is broken: node, instance, zone, pause, disk or cut")]
    sealed string? DrillKind => TryGetValue(() => DrillKind);

    [Parameter("Drill: name of the slot, or for a zone drill the zone; chosen when not given")]
    sealed string? DrillSlot => TryGetValue(() => DrillSlot);

    Target Drill => _ => _
        .Description(
            "Kills a node or an instance, loses a zone, stalls a node, fills a disk or cuts a node off, under a write proof; "
            + "--drill-kind, --drill-slot")
        .Executes(RunAsync<DrillCommand>);
}
