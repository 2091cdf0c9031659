using Quorum.LocalCloud.Ssm;
using Quorum.Models.Kernel;

namespace Quorum.Scenarios.Base.Clients.Aws.Consistency;

internal static class StaleSsm
{
    public static readonly TimeSpan Lag = TimeSpan.FromSeconds(3);

    /// <summary>Makes the lab's SSM return earlier values after each write.</summary>
    /// <param name="nameSuffix">Limits the fault to the parameters whose names end with this text.</param>
    public static StaleReads Begin(Lab lab, TimeSpan lag, SeededRandom? random = null, string nameSuffix = "")
    {
        var stale = new StaleReads(lab.World, lag, random) { Affects = name => name.EndsWith(nameSuffix, StringComparison.Ordinal) };
        lab.World.Get<ParameterStore>().Stale = stale;
        return stale;
    }

    public static void End(Lab lab) => lab.World.Get<ParameterStore>().Stale = null;
}
