namespace Quorum.LocalCloud.Ecs;

/// <summary>The target groups in which ECS services register their tasks. Callers must hold the simulator's lock.</summary>
internal interface IServiceBalancers
{
    /// <exception cref="Models.Ecs.EcsException">A Fargate task cannot be registered in this target group.</exception>
    void AttachTargetGroup(string arn);

    /// <summary>Returns true if a service refers to the target group, or if a task is still registered in the group.</summary>
    bool IsInUse(string name);

    /// <summary>Returns the target group in the format of DescribeTargetGroups.</summary>
    object Describe(string arn);
}
