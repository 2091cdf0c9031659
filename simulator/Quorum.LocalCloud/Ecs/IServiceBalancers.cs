namespace Quorum.LocalCloud.Ecs;

/// <summary>The target groups that services join. Each call is made under the world's lock.</summary>
internal interface IServiceBalancers
{
    /// <exception cref="Models.Ecs.EcsException">A task on Fargate cannot join this group.</exception>
    void Admit(string arn);

    /// <summary>Says whether a service names the group, or a task is still in it.</summary>
    bool IsInUse(string name);

    /// <summary>Returns the group as DescribeTargetGroups shows it.</summary>
    object Describe(string arn);
}
