using Microsoft.AspNetCore.Builder;
using Quorum.LocalCloud.Foundation;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>Adds the simulated Elasticsearch nodes to the world; the ECS area finds them there as its task runtime.</summary>
public static class ElasticsearchArea
{
    public static void Map(WebApplication app, World world)
    {
        // People wait for these nodes. A restart still lasts long enough for the write proof to see it.
        var nodes = new SimulatedNodes(world, new()
        {
            StartupMin = TimeSpan.FromMilliseconds(100),
            StartupMax = TimeSpan.FromMilliseconds(200),
            StopMin = TimeSpan.FromMilliseconds(40),
            StopMax = TimeSpan.FromMilliseconds(100),
            ElectionMax = TimeSpan.FromMilliseconds(300),
            JoinMin = TimeSpan.FromMilliseconds(30),
            JoinMax = TimeSpan.FromMilliseconds(90),
            RecoveryBaseMin = TimeSpan.FromMilliseconds(20),
            RecoveryBaseMax = TimeSpan.FromMilliseconds(60),
        });
        world.Set(nodes);
        app.MapOwn("GET", "node-writes", _ => Task.FromResult<object>(nodes.Writes));
        var routes = nodes.Routes.Select(route => new { methods = route.Methods, path = route.Path, actions = route.Actions });
        app.MapOwn("GET", "node-routes", _ => Task.FromResult<object>(routes));
        app.MapOwn("PUT", "security-index", _ =>
        {
            nodes.MakeSecurityIndex();
            return Task.FromResult<object>(new { });
        });
        new SlotTimer(world, nodes).Start();
        // The runtime unless another takes its place: containers, where an engine answers and was not refused.
        if (world.Find<ITaskRuntime>() is null) world.Set<ITaskRuntime>(nodes);
    }
}
