using System.Text.Json.Serialization;
using Quorum.Infra;

namespace Quorum.Base.Stack.Graph;

/// <summary>The stack outputs for Kibana: its task's role and network, and the address at which users reach it.</summary>
internal sealed record KibanaOutputs(string ExecutionRoleArn, string SecurityGroupId, IReadOnlyList<string> SubnetIds)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Host { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? BalancerDnsName { get; init; }

    /// <summary>The ARN of the target group of the load balancer that Quorum creates for Kibana.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? TargetGroup { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? TeamsTargetGroup { get; init; }

    /// <summary>The memory of Kibana's Fargate task, or null for the smallest size.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? MemoryGiB { get; init; }

    internal string? Url => Host is null ? null : $"https://{Host}";

    internal string[] TargetGroups => [.. new[] { TargetGroup, TeamsTargetGroup }.OfType<string>().Distinct()];

    public bool HasAddressOf(InfraConfig wanted) =>
        (Host ?? "") == wanted.KibanaHost
        && (TeamsTargetGroup ?? "") == wanted.KibanaTargetGroup
        && (TargetGroup is null) == (wanted.KibanaCertificate == "");

    public bool WouldLoseAddressWith(InfraConfig wanted) =>
        (TargetGroup is not null && wanted.KibanaCertificate == "")
        || (TeamsTargetGroup is not null && wanted.KibanaTargetGroup != TeamsTargetGroup);
}
