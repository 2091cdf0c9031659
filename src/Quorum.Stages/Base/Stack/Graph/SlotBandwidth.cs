using Quorum.Base.Clients.Elasticsearch;
using Quorum.Foundation;
using Quorum.Infra.Config;

namespace Quorum.Base.Stack.Graph;

/// <summary>The bandwidth of a slot's volume and instance, from which Elasticsearch derives its shard recovery rate.</summary>
/// <param name="VolumeMiBPerSecond">The volume's throughput.</param>
internal sealed record SlotBandwidth(string InstanceType, int VolumeMiBPerSecond)
{
    public const string EnvironmentVariable = "QUORUM_BANDWIDTH";

    private const int MaxVolumeMiBPerSecond = InfraConfigValidator.MaxThroughput;

    public int MiBPerSecond => Math.Min(VolumeMiBPerSecond, InstanceTypes.BandwidthOf(InstanceType));

    public long RecoveryRate => CopyRate.ForBandwidth((long)MiBPerSecond << 20);

    /// <summary>
    /// The slot's bandwidth as a value for <c>node.bandwidth.recovery.*</c>, such as "250mb". Null if the bandwidth is too low to speed up
    /// recoveries. The setting is then omitted, because every change to its value costs a node restart.
    /// </summary>
    public string? Setting => RecoveryRate > CopyRate.Default ? $"{MiBPerSecond}mb" : null;

    /// <summary>Returns advice on how to drain the slot faster.</summary>
    /// <param name="rate">The node's current recovery rate in bytes per second.</param>
    public string FasterDrainAdvice(double drainSeconds, long rate)
    {
        if (rate != RecoveryRate)
            return $"that is the nodes' configured limit, but these volumes normally get {Words.Size(RecoveryRate)}/s, "
                + $"so check whether somebody has set {CopyRate.Setting}";

        var fastest = this with { VolumeMiBPerSecond = MaxVolumeMiBPerSecond };
        return fastest.RecoveryRate > rate
            ? $"it would take about {Words.RoundedSeconds(drainSeconds * rate / fastest.RecoveryRate)} "
                + $"if you first set \"volumeThroughput\": {fastest.MiBPerSecond} in InfraOptions and deploy"
            : $"a faster volume would not help, because instance type {InstanceType} is limited to {fastest.MiBPerSecond} MiB/s, "
                + "and Elasticsearch leaves part of that bandwidth for clients";
    }
}
