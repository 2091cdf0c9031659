namespace Quorum.Build;

/// <summary>Breaks a part of a live cluster on purpose, to prove that it recovers.</summary>
public interface IDrill : ILocalCloud
{
    [Parameter(
        "Drill: the failure to cause: 'node' (kills a node's process), 'instance' (terminates an instance), "
        + "'zone' (terminates a zone's instances), 'pause' (suspends a node), 'disk' (fills a disk) "
        + "or 'cut' (drops a node's transport traffic)")]
    sealed string? DrillKind => TryGetValue(() => DrillKind);

    [Parameter("Drill: the slot to break, or the zone for a zone drill; by default, Quorum chooses one")]
    sealed string? DrillSlot => TryGetValue(() => DrillSlot);

    Target Drill => _ => _
        .Description("Breaks a node, instance, zone, disk or network link on purpose, and checks that no write is lost")
        .Executes(() => Session.RunAsync(Session.Commands.Drill));
}
