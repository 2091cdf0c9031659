using System.Globalization;
using Quorum.Foundation;
using Quorum.Roll;
using Quorum.Settings;

namespace Quorum.Local;

/// <summary>The memory that a local cluster takes. An engine with less kills one node after the other.</summary>
/// <param name="HasKibana">True for a real Kibana. A simulated one takes nothing from the engine.</param>
internal sealed record MemoryNeed(int Nodes, bool HasKibana)
{
    /// <summary>An official node takes 550 to 760 MiB beside its heap.</summary>
    private const int NodeMiB = TaskDefinitionSpec.LocalHeapMiB + 760;

    private const int KibanaMiB = 1024;

    public int MiB => Nodes * NodeMiB + (HasKibana ? KibanaMiB : 0);

    /// <summary>The need in GiB, with its unit.</summary>
    public string Rounded => GiB(MiB, Math.Ceiling);

    public static int NodesIn(int engineMiB) => engineMiB / NodeMiB;

    /// <summary>The need is rounded up and the engine's memory down, so that the two never read the same.</summary>
    public string Against(int engineMiB)
    {
        var what = HasKibana ? $"{Nodes} real nodes and Kibana" : $"{Nodes} real nodes";
        return $"the Docker engine has {GiB(engineMiB, Math.Floor)} of memory, and {what} need {Rounded}";
    }

    private static string GiB(int mebibytes, Func<double, double> round)
    {
        var tenths = round(mebibytes * 10 / 1024.0);
        return string.Create(CultureInfo.InvariantCulture, $"{tenths / 10:0.0} GiB");
    }
}

/// <summary>A cluster that a small engine can run in the place of the one that was asked for.</summary>
internal sealed record SmallerCluster(int SlotsPerZone, bool DropsKibana)
{
    /// <summary>Keeps Kibana if any number of slots leaves room for it, and then as many slots as fit.</summary>
    /// <returns>Null when nothing fits. Node groups have their own numbers, so with them only Kibana can go.</returns>
    public static SmallerCluster? Find(QuorumSettings settings, bool hasKibana, int engineMiB)
    {
        bool[] kibanaChoices = hasKibana ? [true, false] : [false];
        foreach (var keepsKibana in kibanaChoices)
        {
            var fewest = settings.NodeGroups.Length > 0 ? settings.SlotsPerZone : 1;
            for (var slots = settings.SlotsPerZone; slots >= fewest; slots--)
            {
                var nodes = (settings with { SlotsPerZone = slots }).Infra.Slots.Count;
                var need = new MemoryNeed(nodes, keepsKibana);
                if (need.MiB <= engineMiB) return new(slots, DropsKibana: hasKibana && !keepsKibana);
            }
        }

        return null;
    }

    /// <summary>Returns the command of this run, with the options that ask for this smaller cluster.</summary>
    public Advice CommandFor(QuorumSettings settings)
    {
        var command = Advice.Again;
        if (SlotsPerZone != settings.SlotsPerZone) command = command.With("--slots-per-zone", SlotsPerZone);
        return DropsKibana ? command.With("--kibana", "false") : command;
    }
}
