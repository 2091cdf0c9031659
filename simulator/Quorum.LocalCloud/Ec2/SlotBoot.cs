using System.Text;
using Quorum.LocalCloud.Apply;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;
using Quorum.LocalCloud.Resources;

namespace Quorum.LocalCloud.Ec2;

/// <summary>
/// Simulates slot.sh, the startup script of a slot's instance. The script reports failures and retries until it succeeds.
/// </summary>
/// <param name="attachVolume">Gives an instance the volume that has its slot's tags.</param>
internal sealed class SlotBoot(World world, Action<InventoryInstance> attachVolume)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(3);

    /// <summary>The last console line of each instance whose latest startup attempt failed.</summary>
    private readonly Dictionary<string, string> _bootFailures = [];

    private Inventory Inventory => world.Get<Inventory>();

    public bool IsFailing(InventoryInstance instance) => _bootFailures.ContainsKey(instance.Id);

    /// <param name="retry">The retry action. It is called after a delay if the script fails, unless the instance was terminated.</param>
    public bool TryBoot(InventoryInstance instance, Action retry)
    {
        var wasFailing = _bootFailures.Remove(instance.Id);
        if (FindBootFailure(instance) is not { } reason)
        {
            attachVolume(instance);
            return true;
        }

        _bootFailures[instance.Id] = $"quorum-slot: {instance.Slot}: {reason}; the ECS agent stays down";
        if (!wasFailing) ScheduleRetry();
        return false;

        void ScheduleRetry() => world.Queue.After(RetryInterval, () =>
        {
            if (!IsFailing(instance) || Inventory.InstanceOf(instance.Group)?.Id != instance.Id) return;

            retry();
            ScheduleRetry();
        });
    }

    public object GetConsoleOutput(AwsRequest request)
    {
        var id = request.Required("InstanceId", "MissingParameter");
        if (!Inventory.Instances.Exists(instance => instance.Id == id))
            throw new AwsException("InvalidInstanceID.NotFound", $"The instance ID '{id}' does not exist");

        var line = _bootFailures.GetValueOrDefault(id, "quorum-slot: ready");
        return new { instanceId = id, output = Convert.ToBase64String(Encoding.UTF8.GetBytes($"[   21.5] quorum-slot[901]: {line}\r\n")) };
    }

    private string? FindBootFailure(InventoryInstance instance)
    {
        var faults = world.Get<InjectedEc2Faults>();
        if (faults.BootFaults.GetValueOrDefault(instance.Group)?.Invoke(instance) is { } reason) return reason;

        // A resource graph can define slots without any volumes.
        var siteVolumes = Inventory.Volumes.FindAll(volume => volume.Site == instance.Site);
        if (!siteVolumes.Exists(volume => volume.Slot.Length > 0)) return null;

        return siteVolumes.FindAll(volume => volume.Tags.GetValueOrDefault(GraphResource.SlotTag) == instance.Slot) switch
        {
            [] => "gave up waiting for the data volume",
            [var slotVolume] when faults.StuckAttachments.ContainsKey(slotVolume.Id) =>
                $"gave up waiting for volume {slotVolume.Id} to be attached",
            [var slotVolume] when faults.ImpairedResources.Contains(slotVolume.Id) =>
                $"volume {slotVolume.Id} does not mount: it cannot be read",
            [var slotVolume] when faults.DamagedVolumes.Contains(slotVolume.Id) =>
                $"volume {slotVolume.Id} does not mount: its file system is damaged",
            [_] => null,
            var several => $"{several.Count} volumes carry this slot's tag: {string.Join(' ', several.Select(volume => volume.Id))}",
        };
    }
}
