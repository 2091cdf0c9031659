using Quorum.Clients.Elasticsearch;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Infra.Config;

namespace Quorum.Stack.Graph;

/// <summary>The bandwidth of a slot's volume and instance, from which Elasticsearch derives its shard recovery rate.</summary>
/// <param name="VolumeMiB">The volume's throughput.</param>
internal sealed record SlotBandwidth(string InstanceType, int VolumeMiB)
{
    public const string EnvironmentVariable = "QUORUM_BANDWIDTH";

    private const int MaxVolumeMiBPerSecond = InfraConfigValidator.MaxThroughput;

    public int MiB => Math.Min(VolumeMiB, InstanceTypes.BandwidthOf(InstanceType));

    public long Rate => CopyRate.ForBandwidth((long)MiB << 20);

    /// <summary>
    /// The slot's bandwidth as a value for <c>node.bandwidth.recovery.*</c>, such as "250mb". Null if the bandwidth is too low to speed up
    /// recoveries. The setting is then omitted, because every change to its value costs a node restart.
    /// </summary>
    public string? Setting => Rate > CopyRate.Default ? $"{MiB}mb" : null;

    /// <summary>Returns advice on how to drain the slot faster.</summary>
    /// <param name="rate">The node's current recovery rate in bytes per second.</param>
    public string FasterDrainAdvice(double drainSeconds, long rate)
    {
        if (rate != Rate)
            return $"that is the nodes' configured limit, but these volumes normally get {Words.Size(Rate)}/s, "
                + $"so check whether somebody has set {CopyRate.Setting}";

        var fastest = this with { VolumeMiB = MaxVolumeMiBPerSecond };
        return fastest.Rate > rate
            ? $"it would take about {Words.Seconds(drainSeconds * rate / fastest.Rate)} "
                + $"if you first set \"volumeThroughput\": {fastest.MiB} in InfraOptions and deploy"
            : $"a faster volume would not help, because instance type {InstanceType} is limited to {fastest.MiB} MiB/s, "
                + "and Elasticsearch leaves part of that bandwidth for clients";
    }
}
