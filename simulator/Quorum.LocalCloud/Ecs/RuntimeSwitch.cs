using Quorum.LocalCloud.Foundation;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Ecs;

/// <summary>Runs the Fargate tasks that the simulator's main task runtime cannot run.</summary>
internal interface IFargateRuntime : ITaskRuntime
{
    bool Takes(TaskLaunch launch);
}

/// <summary>
/// Routes each task to the Fargate runtime or the main runtime. The runtimes are looked up on every call, because they can be registered in
/// any order. A runtime ignores requests to stop a task that it does not know.
/// </summary>
internal sealed class RuntimeSwitch(World world) : ITaskRuntime
{
    public void Start(TaskLaunch launch, ITaskEvents events) =>
        (world.Find<IFargateRuntime>() is { } fargate && fargate.Takes(launch) ? fargate : world.Get<ITaskRuntime>()).Start(launch, events);

    public void Stop(string taskArn, TimeSpan stopTimeout)
    {
        world.Find<IFargateRuntime>()?.Stop(taskArn, stopTimeout);
        world.Get<ITaskRuntime>().Stop(taskArn, stopTimeout);
    }

    public void Kill(string taskArn)
    {
        world.Find<IFargateRuntime>()?.Kill(taskArn);
        world.Get<ITaskRuntime>().Kill(taskArn);
    }
}
