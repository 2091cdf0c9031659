namespace Quorum.Infra.Config;

/// <summary>The sizes of Kibana's task on Fargate.</summary>
internal static class KibanaSize
{
    /// <summary>Kibana 9 does not start with less memory.</summary>
    public const int LeastGiB = 2, MostGiB = 16;

    /// <summary>Fargate gives one vCPU at most 8 GiB.</summary>
    public static int CpusFor(int memoryGiB) => memoryGiB <= 8 ? 1 : 2;
}
