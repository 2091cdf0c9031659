using Microsoft.AspNetCore.Builder;
using Quorum.LocalCloud.Foundation;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>Registers the simulated Elasticsearch nodes, which the simulated ECS then uses as its task runtime.</summary>
internal static class ElasticsearchArea
{
    public static void Map(WebApplication app, World world)
    {
        // The delays are short because users wait for these nodes. A restart still takes long enough for the write proof to observe it.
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
        // Simulated nodes are the default runtime. Containers replace them if containers are allowed and a Docker engine responds.
        if (world.Find<ITaskRuntime>() is null) world.Set<ITaskRuntime>(nodes);
    }
}
