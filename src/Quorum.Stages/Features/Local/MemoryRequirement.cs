using System.Globalization;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Features.Local;

/// <summary>The memory that a local cluster needs. If the Docker engine has less, nodes are killed one after another.</summary>
/// <param name="HasKibana">True for a real Kibana. A simulated Kibana uses none of the Docker engine's memory.</param>
internal sealed record MemoryRequirement(int Nodes, bool HasKibana)
{
    /// <summary>A node from the official image uses 550 to 760 MiB in addition to its heap.</summary>
    private const int NodeMiB = TaskDefinitionSpec.LocalHeapMiB + 760;

    private const int KibanaMiB = 1024;

    public int MiB => Nodes * NodeMiB + (HasKibana ? KibanaMiB : 0);

    /// <summary>The required memory in GiB, as text with the unit.</summary>
    public string RoundedText => FormatGiB(MiB, Math.Ceiling);

    public static int MaxNodesFor(int engineMiB) => engineMiB / NodeMiB;

    /// <summary>
    /// Describes the shortage. Required memory is rounded up and available memory down, so the two numbers always differ.
    /// </summary>
    public string DescribeShortage(int engineMiB)
    {
        var what = HasKibana ? $"{Nodes} real nodes and Kibana" : $"{Nodes} real nodes";
        return $"the Docker engine has {FormatGiB(engineMiB, Math.Floor)} of memory, and {what} need {RoundedText}";
    }

    private static string FormatGiB(int mebibytes, Func<double, double> round)
    {
        var tenths = round(mebibytes * 10 / 1024.0);
        return string.Create(CultureInfo.InvariantCulture, $"{tenths / 10:0.0} GiB");
    }
}

/// <summary>A smaller cluster to suggest when the Docker engine has too little memory for the requested cluster.</summary>
internal sealed record SmallerCluster(int SlotsPerZone, bool DropsKibana)
{
    /// <summary>Returns the largest cluster that fits in memory. It reduces the number of slots before it drops Kibana.</summary>
    /// <returns>Null when nothing fits. Node groups set their own slot counts, so with node groups only Kibana can be dropped.</returns>
    public static SmallerCluster? Find(QuorumSettings settings, bool hasKibana, int engineMiB)
    {
        bool[] kibanaChoices = hasKibana ? [true, false] : [false];
        foreach (var keepsKibana in kibanaChoices)
        {
            var minSlotsPerZone = settings.NodeGroups.Length > 0 ? settings.SlotsPerZone : 1;
            for (var slots = settings.SlotsPerZone; slots >= minSlotsPerZone; slots--)
            {
                var nodes = (settings with { SlotsPerZone = slots }).Infra.Slots.Count;
                var requirement = new MemoryRequirement(nodes, keepsKibana);
                if (requirement.MiB <= engineMiB) return new(slots, DropsKibana: hasKibana && !keepsKibana);
            }
        }

        return null;
    }

    /// <summary>Returns this run's command line with the options for the smaller cluster.</summary>
    public Advice CommandFor(QuorumSettings settings)
    {
        var command = Advice.Rerun;
        if (SlotsPerZone != settings.SlotsPerZone) command = command.With("--slots-per-zone", SlotsPerZone);
        return DropsKibana ? command.With("--kibana", "false") : command;
    }
}
