using Microsoft.AspNetCore.Builder;
using Quorum.LocalCloud.Balancer;
using Quorum.LocalCloud.Ec2;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Resources;

namespace Quorum.LocalCloud.Apply;

/// <summary>
/// <c>POST /_quorum/apply</c> applies the infrastructure's graph and reports what changed. <c>GET</c> reports the current state and changes
/// nothing.
/// </summary>
internal static class ApplyArea
{
    public static void Map(WebApplication app, World world)
    {
        var inventory = new Inventory(world);
        world.Set(inventory);
        world.State.Add(inventory);
        GroupInstances.GoOn(world, inventory);
        var balancer = new NetworkBalancer(world, inventory);
        world.Set(balancer);
        balancer.Arrange();
        app.MapOwn("GET", "apply", _ => Task.FromResult(world.Do(() => new ApplyReport().Show(inventory))));
        app.MapOwn("POST", "apply", async context =>
        {
            world.Touch();
            var graph = await Graph.ReadAsync(context.Request.Body);
            if (world.Region is { } home && graph.Region is { } asked && asked != home)
                throw new FormatException(
                    $"this embedded AWS plays region {home}, the graph is for {asked}; end it with forget=true to begin anew");
            var report = world.Do(() => new GraphApplier(world, inventory, graph).Apply().Show(inventory));
            await world.State.SavedAsync();
            return report;
        });
    }
}

internal sealed class ApplyReport
{
    public List<string> Applied { get; } = [];

    public List<string> Unchanged { get; } = [];

    public List<string> Removed { get; } = [];

    /// <summary>Slots that left the graph and whose data is still there.</summary>
    public List<string> KeptVolumes { get; } = [];

    /// <summary>Type → number of resources that mean nothing here.</summary>
    public SortedDictionary<string, int> NoMeaning { get; } = new(StringComparer.Ordinal);

    public object Show(Inventory inventory) => new
    {
        applied = Applied,
        unchanged = Unchanged,
        removed = Removed,
        keptVolumes = KeptVolumes,
        noLocalMeaning = NoMeaning.Select(p => new { type = p.Key, count = p.Value }),
        balancer = inventory.Balancer is null ? null : inventory.BalancerAddress,
        // Terminated instances stay listed, as on EC2; a slot has one address.
        instances = inventory.Instances.Where(i => i.Slot.Length > 0)
            .DistinctBy(i => i.Slot)
            .OrderBy(i => i.Slot, StringComparer.Ordinal)
            .Select(i => new { slot = i.Slot, address = i.Address })
            .ToList(),
    };
}
