using System.Text.RegularExpressions;

namespace Quorum.LocalCloud.Resources;

/// <summary>
/// What an instance type registers with ECS: CPU units and the MiB left after kernel and agent. Source: EC2's type table.
/// </summary>
/// <param name="Arm">Graviton.</param>
internal sealed partial record InstanceCapacity(int Cpu, int MemoryMiB, bool Arm)
{
    public const int UnitsPerCpu = 1024;

    private const int MiBPerGiB = 1024;

    /// <summary>Kernel, page tables and the agent's reserve take the rest.</summary>
    private const double Usable = 0.955;

    private static readonly Dictionary<string, int> SizeCpus = new()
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

    /// <summary>GiB of memory per vCPU, by family class letter.</summary>
    private static readonly Dictionary<string, int> GiBPerCpu = new() { ["c"] = 2, ["m"] = 4, ["r"] = 8, ["i"] = 8 };

    /// <summary>CPUs and MiB of the burstable types: t3 and t4g.</summary>
    private static readonly Dictionary<string, (int Cpus, int MiB)> Burstable = new()
    {
        ["micro"] = (2, 904),
        ["small"] = (2, 1884),
        ["medium"] = (2, 3884),
        ["large"] = (2, 7810),
        ["xlarge"] = (4, 15729),
    };

    /// <summary>Null for a type this table does not know.</summary>
    public static InstanceCapacity? Of(string type)
    {
        var name = Name.Match(type);
        var (family, arm, size) = (name.Groups["family"].Value, name.Groups["options"].Value.Contains('g'), name.Groups["size"].Value);
        if (type.StartsWith("t3.", StringComparison.Ordinal) || type.StartsWith("t4g.", StringComparison.Ordinal))
            return Burstable.TryGetValue(size, out var known) ? new(known.Cpus * UnitsPerCpu, known.MiB, arm) : null;
        // Only Graviton has a size of one processor.
        if (!SizeCpus.TryGetValue(size, out var cpus) || !GiBPerCpu.TryGetValue(family, out var perCpu) || (cpus == 1 && !arm)) return null;
        return new(cpus * UnitsPerCpu, (int)(cpus * perCpu * MiBPerGiB * Usable), arm);
    }

    [GeneratedRegex(@"^(?<family>[a-z]+)[0-9](?<options>[a-z]*)\.(?<size>[0-9a-z]+)\z")]
    private static partial Regex Name { get; }
}
