namespace Quorum.Infra.Config;

/// <summary>
/// The properties of an instance type that planning needs. The memory is the total that AWS publishes, including what the operating system
/// uses.
/// </summary>
internal sealed record InstanceShape(int VirtualCpus, int MemoryMiB, bool Arm, bool Burstable)
{
    /// <summary>The largest heap: half of the memory. Elasticsearch needs the other half for its buffers and the file cache.</summary>
    internal int MaxHeapMiB => MemoryMiB / 2;
}

/// <summary>
/// Lists the supported instance types. All are Nitro types, because the slots' user data expects the Nitro device name for the data volume.
/// </summary>
internal static class InstanceTypes
{
    private static readonly string[] StandardSizes =
        ["large", "xlarge", "2xlarge", "4xlarge", "8xlarge", "12xlarge", "16xlarge"];

    private static readonly Dictionary<string, int> CpusBySize = new()
    {
        ["medium"] = 1,
        ["large"] = 2,
        ["xlarge"] = 4,
        ["2xlarge"] = 8,
        ["3xlarge"] = 12,
        ["4xlarge"] = 16,
        ["6xlarge"] = 24,
        ["8xlarge"] = 32,
        ["9xlarge"] = 36,
        ["12xlarge"] = 48,
        ["16xlarge"] = 64,
        ["18xlarge"] = 72,
        ["24xlarge"] = 96,
    };

    // Each value is the family's memory in GiB for each virtual processor.
    private static readonly Dictionary<string, int> GiBPerCpuByFamily = new()
    {
        ["c5"] = 2,
        ["c6i"] = 2,
        ["c6g"] = 2,
        ["c7g"] = 2,
        ["c7i"] = 2,
        ["m5"] = 4,
        ["m5a"] = 4,
        ["m6i"] = 4,
        ["m6a"] = 4,
        ["m6g"] = 4,
        ["m7g"] = 4,
        ["m7i"] = 4,
        ["m8g"] = 4,
        ["r5"] = 8,
        ["r6i"] = 8,
        ["r6g"] = 8,
        ["r7g"] = 8,
        ["r7i"] = 8,
        ["r8g"] = 8,
        ["i3en"] = 8,
        ["i4i"] = 8,
    };

    private static readonly Dictionary<string, (int Cpus, int GiB)> BurstableSizes = new()
    {
        ["micro"] = (2, 1),
        ["small"] = (2, 2),
        ["medium"] = (2, 4),
        ["large"] = (2, 8),
        ["xlarge"] = (4, 16),
        ["2xlarge"] = (8, 32),
    };

    internal static IEnumerable<string> Names =>
        GiBPerCpuByFamily.Keys.Concat(["t3", "t3a", "t4g"]).SelectMany(SizesOf, (family, size) => $"{family}.{size}");

    /// <summary>Describes the valid alternatives to an unsupported instance type.</summary>
    public static string Instead(string type)
    {
        var family = type.Split('.')[0];
        var sizes = SizesOf(family);
        return sizes.Count > 0
            ? $"a size of {family} that Quorum supports: {string.Join(", ", sizes)}"
            : $"a type from the families {string.Join(", ", GiBPerCpuByFamily.Keys)}, t3, t3a or t4g, e.g. m7g.large";
    }

    /// <summary>Returns an instance type's properties, or null if the type is not supported.</summary>
    public static InstanceShape? Find(string type)
    {
        if (type.Split('.') is not [var family, var size] || !SizesOf(family).Contains(size)) return null;

        // The name of a Graviton family ends in g, as in m7g.
        var arm = family.EndsWith('g');
        return GiBPerCpuByFamily.TryGetValue(family, out var gibPerCpu)
            ? new(CpusBySize[size], CpusBySize[size] * gibPerCpu * 1024, arm, Burstable: false)
            : new(BurstableSizes[size].Cpus, BurstableSizes[size].GiB * 1024, arm, Burstable: true);
    }

    /// <summary>
    /// Returns whether another instance type can replace the given type without changes to the AMI, launch template or task.
    /// </summary>
    internal static bool CanReplace(string other, string type) =>
        other != type
        && (Find(other), Find(type)) is ({ } candidate, { } original)
        && (candidate.Arm, candidate.Burstable) == (original.Arm, original.Burstable)
        && candidate.MemoryMiB >= original.MemoryMiB;

    /// <summary>Returns the other instance types that have the same size and could replace the given type.</summary>
    internal static IEnumerable<string> EquivalentsOf(string type) => Names.Where(other => other != type && Find(other) == Find(type));

    /// <summary>Returns the next instance type in the family that has more memory, or null if the given type is the largest.</summary>
    internal static string? NextLarger(string type)
    {
        var family = type.Split('.')[0];
        var sizes = SizesOf(family).Select(size => $"{family}.{size}");
        return sizes.FirstOrDefault(other => Find(other)!.MemoryMiB > Find(type)?.MemoryMiB);
    }

    /// <summary>
    /// Estimates an instance type's baseline EBS bandwidth in MiB/s, from the lowest per-vCPU figure that AWS publishes for its family.
    /// Network bandwidth is ignored, because it is higher than EBS bandwidth.
    /// </summary>
    internal static int BandwidthOf(string type)
    {
        var shape = Find(type) ?? throw new ArgumentException($"{type} is not a supported instance type.", nameof(type));
        var megabits = type.Split('.')[0] switch
        {
            _ when shape.Burstable => 43,
            "m5a" => 141,
            "c5" or "m5" or "r5" or "i3en" => 197,
            _ => 295,
        };
        return (int)(shape.VirtualCpus * megabits * 1e6 / 8 / (1 << 20));
    }

    private static IReadOnlyCollection<string> SizesOf(string family) => family switch
    {
        "t3" or "t3a" or "t4g" => BurstableSizes.Keys,
        "c5" => ["large", "xlarge", "2xlarge", "4xlarge", "9xlarge", "12xlarge", "18xlarge", "24xlarge"],
        "i3en" => ["large", "xlarge", "2xlarge", "3xlarge", "6xlarge", "12xlarge", "24xlarge"],
        _ when !GiBPerCpuByFamily.ContainsKey(family) => [],
        _ => family.EndsWith('g') ? ["medium", .. StandardSizes] : StandardSizes,
    };
}
