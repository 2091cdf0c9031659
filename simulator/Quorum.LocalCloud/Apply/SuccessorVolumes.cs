using Quorum.LocalCloud.Resources;

namespace Quorum.LocalCloud.Apply;

/// <summary>
/// Keeps the new volume of a replacement while the old one still exists. Both have the slot's tags, but the slot uses the old volume until
/// that is deleted.
/// </summary>
internal sealed class SuccessorVolumes(ResourceStore store, Inventory inventory)
{
    public bool Contains(GraphResource volume) => store.Find(KeyOf(volume)) is { } successor && successor.Id == volume.Id;

    /// <returns>False if the resource does not replace a slot's volume.</returns>
    public bool TryAdd(GraphResource volume, DateTimeOffset now)
    {
        if (volume is not { Type: ResourceTypes.Volume, Slot.Length: > 0, Id: ['v', 'o', 'l', '-', ..] id }) return false;
        if (store.Find(volume.Urn) is not { } old || old.Id == id || store.Find(KeyOf(volume)) is not null) return false;

        store.Put(KeyOf(volume), volume);
        inventory.Volumes.Add(InUse(old) with { Id = id, Slot = "", Tags = volume.Tags(), CreatedAt = now, Origin = null });
        inventory.Changed();
        return true;
    }

    public void Remove(GraphResource successor)
    {
        store.Remove(KeyOf(successor));
        inventory.Volumes.RemoveAll(volume => volume.Id == successor.Id);
        inventory.Changed();
    }

    /// <summary>Gives the slot of a deleted volume to its successor.</summary>
    /// <returns>The successor, or null if there is none.</returns>
    public GraphResource? Promote(GraphResource deleted)
    {
        if (store.Find(KeyOf(deleted)) is not { } successor) return null;

        store.Remove(KeyOf(deleted));
        var position = inventory.Volumes.FindIndex(volume => volume.Id == successor.Id);
        inventory.Volumes[position] = inventory.Volumes[position] with { Slot = successor.Slot };
        return successor;
    }

    private static string KeyOf(GraphResource volume) => $"{volume.Urn} successor";

    private InventoryVolume InUse(GraphResource volume) => inventory.Volumes.Single(each => each.Id == LookupArea.IdOf(volume, inventory));
}
