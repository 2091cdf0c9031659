using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Quorum.LocalCloud.Ec2;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Resources;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Faults;

/// <summary>Faults that strike a slot's node directly, without going through ECS.</summary>
internal enum NodeFault
{
    /// <summary>SIGKILL.</summary>
    Kill,

    /// <summary>Stalls the process, as a long garbage collection or a stuck disk does.</summary>
    Pause,
    Resume,

    /// <summary>Packets between its transport port and the other nodes are lost silently; its REST port goes on answering.</summary>
    Cut,
    Heal,

    /// <summary>Fills the slot's disk over the flood stage (95 %).</summary>
    Fill,
    Free,
}

/// <summary>One per task runtime; found in the world by this type.</summary>
internal interface INodeFaults
{
    /// <exception cref="RefusedException">
    /// No node runs there, or this machine cannot do it; the message says which and why.
    /// </exception>
    Task StrikeAsync(string slot, NodeFault fault, CancellationToken cancellation);
}

/// <summary>
/// <c>POST /_quorum/nodes/{slot}/{fault}</c>: what drills do to a node; 400 unknown fault, 409 refused with the reason.
/// <c>DELETE /_quorum/zones/{zone}</c>: no instance starts in the zone until <c>PUT</c> opens it again.
/// <c>DELETE /_quorum/agents/{slot}</c>: the ECS agent of the slot's instance loses its connection.
/// </summary>
internal static class FaultArea
{
    public static void Map(WebApplication app, World world)
    {
        app.MapOwn("POST", "nodes/{slot}/{fault}", context => StrikeAsync(context, world));
        app.MapOwn("DELETE", "zones/{zone}", context => Close(context, world, closed: true));
        app.MapOwn("PUT", "zones/{zone}", context => Close(context, world, closed: false));
        app.MapOwn("DELETE", "agents/{slot}", context => Disconnect(context, world));
    }

    private static Task<object> Disconnect(HttpContext context, World world)
    {
        var slot = $"{context.Request.RouteValues["slot"]}";
        world.Do(() =>
        {
            var instance = world.Get<Inventory>().InstanceOf(slot) ?? throw new RefusedException($"slot {slot} has no instance");
            if (GroupInstances.Registered(world, instance) is { } registered) world.Get<EcsModel>().SetAgentConnected(registered, false);
        });
        return Task.FromResult<object>(new { slot });
    }

    private static Task<object> Close(HttpContext context, World world, bool closed)
    {
        world.Touch();
        var zone = $"{context.Request.RouteValues["zone"]}";
        world.Do(() => GroupInstances.CloseZone(world, world.Get<Inventory>(), zone, closed));
        return Task.FromResult<object>(new { zone, closed });
    }

    private static async Task<object> StrikeAsync(HttpContext context, World world)
    {
        world.Touch();
        var (slot, name) = ($"{context.Request.RouteValues["slot"]}", $"{context.Request.RouteValues["fault"]}");
        if (!Enum.TryParse<NodeFault>(name, ignoreCase: true, out var fault) || char.IsDigit(name[0]))
            throw new RefusedException(
                $"unknown fault {name}; known: {string.Join(", ", Enum.GetNames<NodeFault>()).ToLowerInvariant()}",
                StatusCodes.Status400BadRequest);
        await world.Get<INodeFaults>().StrikeAsync(slot, fault, context.RequestAborted);
        world.Log.Write($"fault: {name} {slot}");
        return new { slot, fault = name.ToLowerInvariant() };
    }
}
