using Quorum.LocalCloud.Apply;
using Quorum.LocalCloud.Ec2;
using Quorum.LocalCloud.Resources;

namespace Quorum.Scenarios.Base.Stack;

/// <summary>Simulates manual changes to a slot's volume in the EC2 console.</summary>
internal sealed class ManualVolumeChanges(Lab lab, string slot)
{
    private Inventory Inventory => lab.World.Get<Inventory>();

    private InventoryVolume Volume => Inventory.Volumes.Single(volume => volume.Slot == slot);

    private GraphResource Resource => lab.World.Get<ResourceStore>().Graph.Resources.Single(each => each.Name == $"{slot}-data");

    /// <summary>Restores the volume from an EBS snapshot with its tags, and deletes the old one.</summary>
    /// <returns>The new volume's id.</returns>
    public string Restore(DateTimeOffset takenAt) => lab.World.Do(() =>
    {
        var id = Inventory.NewId("vol");
        Inventory.Volumes[Inventory.Volumes.IndexOf(Volume)] = Volume with { Id = id, Origin = new(Inventory.NewId("snap"), takenAt) };
        lab.World.Get<ResourceStore>().Put(Resource with { Id = id });
        return id;
    });

    /// <summary>Creates another volume with the same tags.</summary>
    /// <returns>The new volume's id.</returns>
    public string Copy(string? zone = null) => lab.World.Do(() =>
    {
        Inventory.Volumes.Add(Volume with { Id = Inventory.NewId("vol"), Slot = "", Zone = zone ?? Volume.Zone, Tags = new(Volume.Tags) });
        return Inventory.Volumes[^1].Id;
    });

    /// <summary>Deletes the volume. The slot's instance is terminated first, because EC2 cannot delete an attached volume.</summary>
    public void Delete() => lab.World.Do(() =>
    {
        if (Inventory.InstanceOf(slot) is { } instance) GroupInstances.Terminate(lab.World, Inventory, instance);
        lab.World.Get<Provider>().Remove(Resource);
    });
}
