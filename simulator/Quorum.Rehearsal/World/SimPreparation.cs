using Quorum.Models.Ecs;

namespace Quorum.Rehearsal.World;

/// <summary>Resolves the image of a task, unless it cannot be pulled.</summary>
internal sealed class SimPreparation(SimWorld world) : ITaskPreparation
{
    private static readonly Dictionary<string, string> Nothing = [];

    private readonly TaskPreparation[] _byRevision =
        [.. world.Images.Select(image => new TaskPreparation(new ImageConfig(image.Digest, Nothing, Nothing), Nothing))];

    public TaskPreparation Prepare(EcsTask task)
    {
        var prepared = _byRevision[task.Definition.Revision];
        return world.Disturbances.PullFailure(world.SlotOf(task.Instance.Slot)) is { } failure
            ? prepared with { Failure = failure }
            : prepared;
    }
}
