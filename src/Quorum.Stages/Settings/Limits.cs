namespace Quorum.Settings;

/// <summary>Limits of the settings, shared by messages, checks and documentation.</summary>
public static class Limits
{
    /// <summary>A cluster needs three master-eligible nodes in three zones to survive the loss of a zone.</summary>
    public const int Zones = 3;

    /// <summary>The rollout has been rehearsed with up to 90 slots.</summary>
    public const int MinSlotsPerZone = 1, MaxSlotsPerZone = 30;

    public const int MinPort = 1024, MaxPort = 65535;

    /// <summary>In GiB. gp3 allows 1 to 65,536; Elasticsearch needs some room for its watermarks.</summary>
    public const int MinVolumeGiB = 10, MaxVolumeGiB = 65_536;

    /// <summary>Longest cluster name for which the names made from it fit AWS (load balancer and target group: 32 characters).</summary>
    public const int ClusterNameLength = 24;

    /// <summary>Largest parameters file. One with every parameter has about 2 KiB.</summary>
    public const int ParameterFileKiB = 256;
}
