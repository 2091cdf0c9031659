namespace Quorum.Infra.Config;

// Validates the instance types and the volumes.
internal static partial class InfraConfigValidator
{
    internal const int MinMemoryMiB = 4096, MinVolumeGiB = 10, MaxVolumeGiB = 65_536;
    internal const int MinIops = 3000, MaxIops = 80_000, IopsPerGiB = 500;
    internal const int MinThroughput = 125, MaxThroughput = 2000, IopsPerThroughput = 4;

    /// <returns>Null if Elasticsearch can run on the instance type. Otherwise, advice on which type to use instead.</returns>
    public static string? InstanceTypeProblem(string type) => InstanceTypes.Find(type) switch
    {
        null => InstanceTypes.Instead(type),
        { MemoryMiB: < MinMemoryMiB } shape =>
            $"a type with at least {MinMemoryMiB} MiB of memory, e.g. t3.medium (this type has {shape.MemoryMiB} MiB): "
            + "Elasticsearch needs half for its heap and the rest for the file cache",
        _ => null,
    };

    private static IEnumerable<Rule> VolumePerformance(InfraConfig config)
    {
        var iops = config.VolumeIops;
        var maxIops = (long)config.VolumeSize * IopsPerGiB;
        yield return new(
            iops is <= MinIops or > MaxIops || iops <= maxIops,
            "volumeIops", $"{iops}",
            $"at most {maxIops}, which is {IopsPerGiB} for each GiB of volumeSize");

        var throughput = config.VolumeThroughput;
        yield return new(
            throughput is < MinThroughput or > MaxThroughput || throughput * IopsPerThroughput <= iops,
            "volumeThroughput", $"{throughput}",
            $"at most {iops / IopsPerThroughput}, which is a quarter of volumeIops");
    }

    private static IEnumerable<Rule> Instances(InfraConfig config)
    {
        yield return NodeInstanceTypeRule("instanceType", config.InstanceType);
        if (HasMasterGroup(config)) yield return NodeInstanceTypeRule("masterInstanceType", config.MasterInstanceType);

        if (config is { DedicatedMasters: true, NodeGroups: "" })
        {
            var data = InstanceTypes.Find(config.InstanceType);
            var master = InstanceTypes.Find(config.MasterInstanceType);
            yield return new(
                data is null || master is null || data.Arm == master.Arm,
                "masterInstanceType", config.MasterInstanceType,
                $"a type with the same processor architecture as the data nodes' type, {config.InstanceType}; "
                    + "to mix architectures, use NodeGroups");
        }

        foreach (var type in config.FallbackInstanceTypes)
        {
            yield return new(
                config.Slots.Any(slot => slot.InstanceType == type || InstanceTypes.CanReplace(type, slot.InstanceType)),
                "fallbackInstanceTypes", type,
                InstanceTypeProblem(type) ?? "a type with the same processor architecture and at least as much memory as the instance type "
                    + "that it would replace; a burstable type (t family) can replace only another burstable type");
        }

        yield return new(
            !config.Bastion || InstanceTypes.Find(config.BastionInstanceType) is not null,
            "bastionInstanceType", config.BastionInstanceType,
            InstanceTypes.Instead(config.BastionInstanceType));
    }

    private static Rule NodeInstanceTypeRule(string key, string type)
    {
        var expectation = InstanceTypeProblem(type);
        return new(expectation is null, key, type, expectation ?? "");
    }

    private static bool HasMasterGroup(InfraConfig config) =>
        config.Groups.Any(group => group.Name == NodeGroup.Master);
}
