using Nuke.Common;
using Quorum.Pipeline;

namespace Quorum.Build;

/// <summary>Breaking things on purpose, while everybody is watching.</summary>
public interface IDrill : ILocalCloud
{
    [Parameter("Drill: what to break: node, instance, zone, pause, disk or cut")]
    sealed string? DrillKind => TryGetValue(() => DrillKind);

    [Parameter("Drill: name of the slot, or for a zone drill the zone; chosen when not given")]
    sealed string? DrillSlot => TryGetValue(() => DrillSlot);

    Target Drill => _ => _
        .Description("Breaks a node, instance, zone, disk or link on purpose, and checks that no write is lost")
        .Executes(RunAsync<DrillCommand>);
}
