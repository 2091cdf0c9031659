using Quorum.Infra.Config;

namespace Quorum.Infra;

public sealed partial record InfraConfig
{
    [Option(
        "set only by Quorum, if the parameter files set `ClusterAccess` to `direct`; opens Kibana's port 5601 to `clients`",
        RequiresKey = "kibana",
        IsSetByPipeline = true,
        OmitIfDefault = true)]
    internal bool KibanaForClients { get; init; }
}
