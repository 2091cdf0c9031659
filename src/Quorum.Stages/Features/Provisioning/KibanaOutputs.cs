namespace Quorum.Features.Provisioning;

/// <summary>Where and as whom Kibana's task runs.</summary>
internal sealed record KibanaOutputs(string ExecutionRoleArn, string SecurityGroupId, IReadOnlyList<string> SubnetIds);
