using Quorum.LocalCloud.Ec2;
using Quorum.LocalCloud.Elasticsearch;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Resources;
using Quorum.Models.Ecs;

namespace Quorum.Scenarios.Outages;

/// <summary>A slot's instance and volume in the embedded AWS, as they were when an outage began.</summary>
internal sealed class AffectedSlot(Lab lab, string name)
{
    private readonly World _world = lab.World;

    public string Name => name;

    public InventoryInstance Instance { get; } = lab.World.Get<Inventory>().InstanceOf(name)!;

    public InventoryVolume Volume { get; } = lab.World.Get<Inventory>().Volumes.Single(volume => volume.Slot == name);

    public InjectedEc2Faults Faults => _world.Get<InjectedEc2Faults>();

    public Inventory Inventory => _world.Get<Inventory>();

    public DateTimeOffset Now => lab.Clock.Now;

    /// <summary>Changes the embedded AWS, then lets each Auto Scaling group without an instance retry its launch.</summary>
    public void Apply(Action<AffectedSlot> change) => _world.Do(() =>
    {
        change(this);
        GroupInstances.ResumeReplacements(_world, Inventory);
    });

    public void TerminateInstance() => GroupInstances.Terminate(_world, Inventory, Instance);

    public void SetAgentConnected(bool isConnected)
    {
        if (GroupInstances.Registered(_world, Instance) is { } agent) _world.Get<EcsModel>().SetAgentConnected(agent, isConnected);
    }

    public void PauseNode(bool isPaused)
    {
        var nodes = _world.Get<SimulatedNodes>();
        if (nodes.Node(name) is { } node) nodes.Model.PauseNode(node, isPaused);
    }

    public void KillNode()
    {
        var nodes = _world.Get<SimulatedNodes>();
        if (nodes.Node(name) is { } node) nodes.Model.KillNode(node);
    }
}
