using Quorum.LocalCloud.Resources;

namespace Quorum.LocalCloud.Apply;

/// <summary>
/// Keeps the new volume of a replacement while the old one still exists. Both have the slot's tags, but the slot uses the old volume until
/// that is deleted.
/// </summary>
internal sealed class SuccessorVolumes(ResourceStore store, Inventory inventory)
{
    public bool Contains(GraphResource volume) => store.Find(SuccessorKeyOf(volume)) is { } successor && successor.Id == volume.Id;

    /// <returns>False if the resource does not replace a slot's volume.</returns>
    public bool TryAdd(GraphResource volume, DateTimeOffset now)
    {
        if (volume is not { Type: ResourceTypes.Volume, Slot.Length: > 0, Id: ['v', 'o', 'l', '-', ..] id }) return false;
        if (store.Find(volume.Urn) is not { } old || old.Id == id || store.Find(SuccessorKeyOf(volume)) is not null) return false;

        store.Put(SuccessorKeyOf(volume), volume);
        inventory.Volumes.Add(InventoryVolumeOf(old) with { Id = id, Slot = "", Tags = volume.Tags(), CreatedAt = now, Origin = null });
        inventory.MarkChanged();
        return true;
    }

    public void Remove(GraphResource successor)
    {
        store.Remove(SuccessorKeyOf(successor));
        inventory.Volumes.RemoveAll(volume => volume.Id == successor.Id);
        inventory.MarkChanged();
    }

    /// <summary>Gives the slot of a deleted volume to its successor.</summary>
    /// <returns>The successor, or null if there is none.</returns>
    public GraphResource? Promote(GraphResource deleted)
    {
        if (store.Find(SuccessorKeyOf(deleted)) is not { } successor) return null;

        store.Remove(SuccessorKeyOf(deleted));
        var position = inventory.Volumes.FindIndex(volume => volume.Id == successor.Id);
        inventory.Volumes[position] = inventory.Volumes[position] with { Slot = successor.Slot };
        return successor;
    }

    private static string SuccessorKeyOf(GraphResource volume) => $"{volume.Urn} successor";

    private InventoryVolume InventoryVolumeOf(GraphResource volume) =>
        inventory.Volumes.Single(each => each.Id == LookupArea.IdOf(volume, inventory));
}
