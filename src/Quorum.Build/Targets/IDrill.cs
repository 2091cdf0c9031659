using Nuke.Common;

namespace Quorum.Build;

/// <summary>Breaks a part of a live cluster on purpose, to prove that it recovers.</summary>
public interface IDrill : ILocalCloud
{
    [Parameter("Drill: what to break: node, instance, zone, pause, disk or cut")]
    sealed string? DrillKind => TryGetValue(() => DrillKind);

    [Parameter("Drill: name of the slot, or for a zone drill the zone; chosen when not given")]
    sealed string? DrillSlot => TryGetValue(() => DrillSlot);

    Target Drill => _ => _
        .Description("Breaks a node, instance, zone, disk or link on purpose, and checks that no write is lost")
        .Executes(() => Session.RunAsync(Session.Commands.Drill));
}
