using Nuke.Common;
using Quorum.Settings;

namespace Quorum.Build;

/// <summary>
/// The parameters that all stages share, as they were given. The defaults are in .nuke/parameters.json.
/// </summary>
public interface IClusterParameters : INukeBuild
{
    [Parameter("Where to deploy: 'local' (the embedded AWS on this machine) or 'aws'")]
    sealed string? Cloud => TryGetValue(() => Cloud);

    [Parameter("Name of the ECS cluster and of all that belongs to it")]
    sealed string? ClusterName => TryGetValue(() => ClusterName);

    [Parameter("AWS region")]
    sealed string? DeployRegion => TryGetValue(() => DeployRegion);

    [Parameter("A region that AWS opened after this version of Quorum came out; DeployRegion may then name it")]
    sealed string? NewRegion => TryGetValue(() => NewRegion);

    [Parameter("The 12 digits of the AWS account to deploy into; any other account is refused")]
    sealed string? DeployAccount => TryGetValue(() => DeployAccount);

    [Parameter("Port of the embedded AWS on 127.0.0.1; if it is taken, the next free one")]
    sealed string? LocalPort => TryGetValue(() => LocalPort);

    [Parameter("What runs the tasks of the embedded AWS: 'auto', 'containers' (a Docker engine) or 'simulated'")]
    sealed string? LocalRuntime => TryGetValue(() => LocalRuntime);

    [Parameter("Number of availability zones; must be 3")]
    sealed string? ZoneCount => TryGetValue(() => ZoneCount);

    [Parameter("Elasticsearch slots (one instance, one volume, one node) in each zone")]
    sealed string? SlotsPerZone => TryGetValue(() => SlotsPerZone);

    [Parameter("EC2 instance type of the slots")]
    sealed string? SlotInstanceType => TryGetValue(() => SlotInstanceType);

    [Parameter("Size of each slot's data volume in GiB")]
    sealed string? VolumeSize => TryGetValue(() => VolumeSize);

    [Parameter("Groups of slots with their own roles, number, instance type and volume, as JSON "
        + "(./build.sh Docs node-groups)")]
    [ReadAs(ParameterKind.Json)]
    sealed string? NodeGroups => TryGetValue(() => NodeGroups);

    [Parameter("Private IPv4 block of the VPC, /16 to /20")]
    sealed string? VpcCidr => TryGetValue(() => VpcCidr);

    [Parameter("Name of the ECR repository")]
    sealed string? RepositoryName => TryGetValue(() => RepositoryName);

    // The property cannot be named Kibana, because a target has that name.
    [Parameter("Whether the cluster has Kibana (./build.sh Docs kibana)", Name = "Kibana")]
    [ReadAs(ParameterKind.Switch)]
    sealed string? HasKibana => TryGetValue(() => HasKibana);

    [Parameter("Elasticsearch version to run, e.g. 8.19.26")]
    sealed string? ElasticsearchVersion => TryGetValue(() => ElasticsearchVersion);

    [Parameter("Base image by tag; Elastic's of ElasticsearchVersion when not given. "
        + "Its digest is in images/elasticsearch/base.lock.json")]
    sealed string? BaseImage => TryGetValue(() => BaseImage);

    [Parameter("A file in images/elasticsearch that takes the place of config/elasticsearch.yml, e.g. elasticsearch.staging.yml")]
    sealed string? ElasticsearchYml => TryGetValue(() => ElasticsearchYml);

    [Parameter("Another profile, whose files in cluster/ apply to this one too; prod, for a restored copy of it")]
    sealed string? ClusterFilesOf => TryGetValue(() => ClusterFilesOf);

    [Parameter("Platform of the image: 'linux/amd64', 'linux/arm64' or, in one index, 'linux/amd64+linux/arm64'")]
    [ReadAs(ParameterKind.Names)]
    sealed string? ImagePlatform => TryGetValue(() => ImagePlatform);

    [Parameter("How REST calls reach the cluster: 'direct' or 'ssm' (through the bastion)")]
    sealed string? ClusterAccess => TryGetValue(() => ClusterAccess);

    [Parameter("For 'ssm' access: the file of session-manager-plugin if it is not on PATH, "
        + "or 'none' to use RunCommand and no tunnel")]
    sealed string? SessionPlugin => TryGetValue(() => SessionPlugin);

    [Parameter("TLS and users of a new cluster: 'on', or on the embedded AWS only 'off'")]
    sealed string? ClusterSecurity => TryGetValue(() => ClusterSecurity);

    [Parameter("Safety rules to skip, joined by +; the result records them")]
    [ReadAs(ParameterKind.Names)]
    sealed string? SkipRules => TryGetValue(() => SkipRules);

    [Parameter("Whether the smoke test may write to an index of its own")]
    [ReadAs(ParameterKind.Switch)]
    sealed string? WriteProbe => TryGetValue(() => WriteProbe);

    [Parameter("Whether a roll writes to indices of its own, to prove that no write is lost; "
        + "as WriteProbe when not given")]
    [ReadAs(ParameterKind.Switch)]
    sealed string? WriteProof => TryGetValue(() => WriteProof);

    [Parameter("RotateSecrets, Deploy: the applications were restarted since the new CA was published, "
        + "so the nodes may use it")]
    sealed bool ClientsRestarted => TryGetValue<bool?>(() => ClientsRestarted) ?? false;

    [Parameter("Known problems of a version to accept, joined by +; the result records them")]
    [ReadAs(ParameterKind.Names)]
    sealed string? AllowVersions => TryGetValue(() => AllowVersions);

    [Parameter("Options of the infrastructure: an object in a profile, or here key=value, e.g. natGateways=one "
        + "(./build.sh Docs profile)")]
    [ReadAs(ParameterKind.Pairs)]
    sealed string? InfraOptions => TryGetValue(() => InfraOptions);

    [Parameter("What this run may replace, delete or give up, by the names that a refusal prints, joined by +, e.g. es-a2-data")]
    [ReadAs(ParameterKind.Names)]
    sealed string? Allow => TryGetValue(() => Allow);

    [Parameter("Shows what the targets would change, and changes nothing")]
    sealed bool DryRun => TryGetValue<bool?>(() => DryRun) ?? false;
}
