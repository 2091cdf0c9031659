namespace Quorum.Infra.Config;

/// <summary>The sizes of Kibana's task on Fargate.</summary>
internal static class KibanaSize
{
    /// <summary>The memory limits of Kibana's task. Kibana 9 does not start with less than the minimum.</summary>
    public const int MinGiB = 2, MaxGiB = 16;

    /// <summary>Returns the number of vCPUs for a memory size. Fargate allows at most 8 GiB with one vCPU.</summary>
    public static int CpusFor(int memoryGiB) => memoryGiB <= 8 ? 1 : 2;
}
