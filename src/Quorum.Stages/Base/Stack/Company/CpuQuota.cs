using System.Text.RegularExpressions;
using Amazon.EC2;
using Amazon.Runtime;
using Quorum.Base.Clients.Aws;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Infra.Config;

namespace Quorum.Base.Stack.Company;

/// <summary>
/// Checks that the account may run all instances of a new cluster. Pulumi does not wait for them, so its update would succeed either way.
/// Only an administrator can create a cluster, so the workflows' roles need no permission for this.
/// </summary>
/// <param name="createSignedClient">Creates an HTTP client that signs requests for the given AWS service.</param>
internal sealed partial class CpuQuota(InfraConfig config, IAmazonEC2 ec2, Func<string, HttpClient> createSignedClient)
{
    public const string Subject = "the quota of vCPUs";

    private static readonly JsonService ServiceQuotas = new("Service Quotas", "ServiceQuotasV20190624", "1.1");

    /// <summary>Matches the instance types that share the quota. These include all that Quorum supports.</summary>
    [GeneratedRegex(@"^([acdhimrtz]|im|is)\d")]
    private static partial Regex StandardType { get; }

    public async Task<List<AccountProblem>> CheckAsync(CancellationToken cancellation)
    {
        var types = config.Slots.Select(slot => slot.InstanceType);
        if (config.Bastion) types = types.Append(config.BastionInstanceType);
        var needed = types.Sum(type => InstanceTypes.Find(type)?.VirtualCpus ?? 0);
        var quota = await ReadQuotaAsync(cancellation);
        var used = await CountUsedAsync(cancellation);
        if (used + needed <= quota) return [];

        var request = ShellCommand.Of($"aws service-quotas request-service-quota-increase --region {config.Region} --service-code ec2")
            .With("--quota-code", MissingInstance.StandardInstancesQuotaCode, "--desired-value", $"{used + needed}");
        var inUse = used == 0 ? "" : $", and other instances already use {used}";
        return
        [
            new(
                $"the cluster needs {needed} vCPUs, but the account's quota in {config.Region} is {quota}{inUse}",
                $"request a higher quota now, and deploy when AWS has granted it, which can take days: {request}"),
        ];
    }

    private async Task<int> ReadQuotaAsync(CancellationToken cancellation)
    {
        using var http = createSignedClient("servicequotas");
        var answer = await JsonCall.PostAsync(
            http,
            ServiceQuotas,
            "GetServiceQuota",
            new() { ["ServiceCode"] = "ec2", ["QuotaCode"] = MissingInstance.StandardInstancesQuotaCode },
            cancellation);
        return (int?)(double?)answer["Quota"]?["Value"] ?? throw new AmazonClientException("Service Quotas reports no value");
    }

    private async Task<int> CountUsedAsync(CancellationToken cancellation)
    {
        var instances = await ec2.AllInstancesAsync([new("instance-state-name", ["pending", "running"])], cancellation);

        // Spot instances and Dedicated Hosts have their own quotas.
        return instances
            .Where(instance => instance.InstanceLifecycle is null && instance.Placement?.Tenancy?.Value != "host")
            .Where(instance => StandardType.IsMatch(instance.InstanceType.Value))
            .Sum(instance => instance.CpuOptions?.CoreCount * instance.CpuOptions?.ThreadsPerCore ?? 0);
    }
}
