using Quorum.LocalCloud.Protocol;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Ecs;

/// <summary>The validation rules that ECS applies to Fargate task definitions and services.</summary>
internal static class FargateRules
{
    public const string Name = "FARGATE", Network = "awsvpc";

    private const int GiB = 1024, MaxStopSeconds = 120, MaxSubnets = 16, MaxSecurityGroups = 5;

    /// <summary>The minimum and maximum memory in GiB for each number of CPU units.</summary>
    private static readonly Dictionary<int, (double Min, int Max)> MemoryGiBByCpu = new()
    {
        [256] = (0.5, 2),
        [512] = (1, 4),
        [1024] = (2, 8),
        [2048] = (4, 16),
        [4096] = (8, 30),
    };

    public static void Check(EcsTaskDefinitionSpec spec, AwsRequest request)
    {
        var problem = spec switch
        {
            { NetworkMode: not Network } => "Fargate only supports network mode 'awsvpc'.",
            { Cpu: null } or { Memory: null } => "Fargate requires that 'cpu' and 'memory' be defined at the task level.",
            { Cpu: { } cpu, Memory: { } memory } when !IsSupportedSize(cpu, memory) =>
                $"No Fargate configuration exists for given values: {cpu} CPU, {memory} memory.",
            { PlacementConstraints.Count: > 0 } => "Fargate compatible task definitions do not support constraints.",
            _ when request.Text("executionRoleArn") is null && spec.Containers.Any(each => each.Log is not null) =>
                "Fargate requires task definition to have execution role ARN to support log driver awslogs.",
            _ when spec.Containers.Any(each => each.SecurityOptions.Count > 0) =>
                "Fargate compatible task definitions do not support dockerSecurityOptions.",
            _ when spec.Containers.SelectMany(each => each.Mounts).Any(mount => mount.SourcePath.Length > 0) =>
                "Fargate compatible task definitions do not support sourcePath.",
            _ when spec.Containers.Any(each => each.StopTimeout?.TotalSeconds > MaxStopSeconds) =>
                $"Tasks using the Fargate launch type must have a container stop timeout of less than {MaxStopSeconds} seconds.",
            _ => null,
        };
        if (problem is not null) throw EcsException.Client(problem);
        if (spec.Containers.Any(each => each.Mounts.Count > 0)) throw AwsException.NotModelled("A volume on Fargate", "ClientException");
    }

    public static void Check(EcsServiceSpec service, EcsTaskDefinition definition, AwsRequest request)
    {
        var (network, isAwsvpc) = (request.Body["networkConfiguration"]?["awsvpcConfiguration"], definition.Spec.NetworkMode == Network);
        var problem = service.OnFargate != isAwsvpc ? $"Task definition does not support launch_type {(service.OnFargate ? Name : "EC2")}."
            : network is null ? isAwsvpc && request.Operation == "CreateService"
                ? "Network Configuration must be provided when networkMode 'awsvpc' is specified."
                : null
            : !isAwsvpc ? "Network Configuration is not valid for the given networkMode of this task definition."
            : AwsRequest.Items(network["subnets"]).Count is 0 or > MaxSubnets ? $"subnets must have 1 to {MaxSubnets} elements."
            : AwsRequest.Items(network["securityGroups"]).Count > MaxSecurityGroups
                ? $"securityGroups can have at most {MaxSecurityGroups} items."
            : service.Constraints.Count > 0 ? "Placement constraints are not supported with FARGATE launch type."
            : null;
        if (problem is not null) throw EcsException.Invalid(problem);
    }

    private static bool IsSupportedSize(int cpu, int memory) => MemoryGiBByCpu.TryGetValue(cpu, out var size)
        && memory >= size.Min * GiB && memory <= size.Max * GiB && (memory % GiB == 0 || memory == GiB / 2);
}
