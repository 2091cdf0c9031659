using Quorum.LocalCloud.Foundation;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Ecs;

/// <summary>Runs the tasks on Fargate that the world's runtime cannot.</summary>
internal interface IFargateRuntime : ITaskRuntime
{
    bool Takes(TaskLaunch launch);
}

/// <summary>Whichever runtimes the world was given; areas register in any order. Each ignores a task that it does not know.</summary>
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
