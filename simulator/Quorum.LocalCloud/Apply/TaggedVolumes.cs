using Quorum.LocalCloud.Containers;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Resources;

namespace Quorum.LocalCloud.Apply;

/// <summary>A new instance finds its volume by the tags, so a slot gets another volume when somebody has moved them.</summary>
internal sealed class TaggedVolumes(World world, Inventory inventory)
{
    public void AttachTo(InventoryInstance instance)
    {
        var volumes = inventory.Volumes;
        var present = volumes.Find(volume => volume.Slot.Length > 0 && volume.Group == instance.Group);
        var tagged = volumes.Find(
            volume => volume.Site == instance.Site && volume.Tags.GetValueOrDefault(GraphResource.SlotTag) == instance.Slot);
        if (present is null || tagged is not { Slot: "" }) return;

        var folder = inventory.VolumeFolder(instance.Group);
        SlotVolume.Move(folder, inventory.VolumeFolder(present.Id));
        SlotVolume.Move(inventory.VolumeFolder(tagged.Id), folder);
        Directory.CreateDirectory(folder);
        volumes[volumes.IndexOf(present)] = present with { Slot = "" };
        volumes[volumes.IndexOf(tagged)] = tagged with { Slot = present.Slot };
        inventory.MarkChanged();

        var store = world.Get<ResourceStore>();
        if (store.Graph.Resources.FirstOrDefault(each => each.Id == present.Id) is { } resource)
            store.Put(resource with { Id = tagged.Id });
    }
}
