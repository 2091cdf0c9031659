using Quorum.Clients.Elasticsearch;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Infra.Config;

namespace Quorum.Stack.Graph;

/// <summary>What a slot's volume and instance carry in a second. Elasticsearch derives the rate of its copies from that.</summary>
/// <param name="VolumeMiB">The volume's throughput.</param>
internal sealed record SlotBandwidth(string InstanceType, int VolumeMiB)
{
    public const string Variable = "QUORUM_BANDWIDTH";

    private const int FastestVolumeMiB = InfraConfigValidator.MaxThroughput;

    public int MiB => Math.Min(VolumeMiB, InstanceTypes.BandwidthOf(InstanceType));

    public long Rate => CopyRate.For((long)MiB << 20);

    /// <summary>Null where Elasticsearch's default is as fast. Such a slot is not restarted for a change of its volume.</summary>
    public string? Setting => Rate > CopyRate.Default ? $"{MiB}mb" : null;

    /// <summary>Says what would make a drain faster.</summary>
    /// <param name="rate">What the slot's node copies at present.</param>
    public string Advise(double seconds, long rate)
    {
        if (rate != Rate) return $"that rate is not the one for these volumes, which is {Words.Size(Rate)}/s: see {CopyRate.Setting}";

        var fastest = this with { VolumeMiB = FastestVolumeMiB };
        return fastest.Rate > rate
            ? $"with volumeThroughput={fastest.MiB} deployed first, about {Words.Seconds(seconds * rate / fastest.Rate)}"
            : $"a faster volume would not help, because {InstanceType} carries {fastest.MiB} MiB/s";
    }
}
