using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Pinning;
using Quorum.Infra;

namespace Quorum.Base.Stack;

internal static class StackConfigs
{
    /// <summary>Returns the configuration of the Pulumi program, with the keys that follow from the checkout's files.</summary>
    public static InfraConfig StackConfig(this QuorumSettings settings) => AmiLock.Pinned(settings) with
    {
        // An option such as --cluster-access is for one run, and must not open or close a port.
        KibanaForClients = settings.Kibana && settings.Origin?.TextInFiles("ClusterAccess") == "direct",
    };
}
