using Quorum.Base.Input.Settings;

namespace Quorum.Build;

/// <summary>
/// The raw values of the parameters that all stages share. The defaults are in .nuke/parameters.json.
/// </summary>
public interface IClusterParameters : INukeBuild
{
    [Parameter("Where to deploy: 'local' (the embedded AWS on this machine) or 'aws'")]
    sealed string? Cloud => TryGetValue(() => Cloud);

    [Parameter("Name of the ECS cluster, also used to name its other resources")]
    sealed string? ClusterName => TryGetValue(() => ClusterName);

    [Parameter("AWS region")]
    sealed string? DeployRegion => TryGetValue(() => DeployRegion);

    [Parameter("Allows an AWS region that Quorum does not know yet; set both this parameter and DeployRegion to the region's name")]
    sealed string? NewRegion => TryGetValue(() => NewRegion);

    [Parameter("The 12-digit ID of the AWS account to deploy into; any other account is refused")]
    sealed string? DeployAccount => TryGetValue(() => DeployAccount);

    [Parameter("Port of the embedded AWS on 127.0.0.1; if the port is in use, the next free port is used")]
    sealed string? LocalPort => TryGetValue(() => LocalPort);

    [Parameter("How the embedded AWS runs ECS tasks: 'auto', 'containers' (in a Docker engine) or 'simulated'")]
    sealed string? LocalRuntime => TryGetValue(() => LocalRuntime);

    [Parameter("Number of availability zones; must be 3")]
    sealed string? ZoneCount => TryGetValue(() => ZoneCount);

    [Parameter("Number of slots in each zone; a slot is one instance, one volume and one Elasticsearch node")]
    sealed string? SlotsPerZone => TryGetValue(() => SlotsPerZone);

    [Parameter("EC2 instance type of the slots")]
    sealed string? SlotInstanceType => TryGetValue(() => SlotInstanceType);

    [Parameter("Size of each slot's data volume in GiB")]
    sealed string? VolumeSize => TryGetValue(() => VolumeSize);

    [Parameter("Groups of slots, each with its own roles, slot count, instance type and volume, as JSON "
        + "(./build.sh Docs node-groups)")]
    [ReadAs(ParameterKind.Json)]
    sealed string? NodeGroups => TryGetValue(() => NodeGroups);

    [Parameter("Private IPv4 block of the VPC, /16 to /20")]
    sealed string? VpcCidr => TryGetValue(() => VpcCidr);

    [Parameter("Name of the ECR repository")]
    sealed string? RepositoryName => TryGetValue(() => RepositoryName);

    // The property cannot be named Kibana, because a target has that name.
    [Parameter("Whether the cluster has Kibana; set it in the profile, so that later deployments keep Kibana "
        + "(./build.sh Docs kibana)", Name = "Kibana")]
    [ReadAs(ParameterKind.Switch)]
    sealed string? HasKibana => TryGetValue(() => HasKibana);

    [Parameter("Elasticsearch version to run, e.g. 8.19.26")]
    sealed string? ElasticsearchVersion => TryGetValue(() => ElasticsearchVersion);

    [Parameter("Name and tag of the base image; defaults to Elastic's image for ElasticsearchVersion. "
        + "Its digest is in images/elasticsearch/base.lock.json")]
    sealed string? BaseImage => TryGetValue(() => BaseImage);

    [Parameter("A file in images/elasticsearch to use instead of config/elasticsearch.yml, e.g. elasticsearch.staging.yml")]
    sealed string? ElasticsearchYml => TryGetValue(() => ElasticsearchYml);

    [Parameter("Reuses another profile's files: for example, 'prod' applies cluster/users.prod.yml to this cluster too. "
        + "This profile's own files take precedence")]
    sealed string? ClusterFilesOf => TryGetValue(() => ClusterFilesOf);

    [Parameter("Platform of the image: 'linux/amd64', 'linux/arm64', or 'linux/amd64+linux/arm64' for a multi-platform image")]
    [ReadAs(ParameterKind.Names)]
    sealed string? ImagePlatform => TryGetValue(() => ImagePlatform);

    [Parameter("How REST calls reach the cluster: 'direct' (locally or inside the VPC) or 'ssm' (from outside, through the bastion)")]
    sealed string? ClusterAccess => TryGetValue(() => ClusterAccess);

    [Parameter("The path of AWS's session-manager-plugin, if it is not on PATH. Quorum uses it to open a tunnel to the cluster. "
        + "With 'none', requests go through SSM Run Command instead, which is slower")]
    sealed string? SessionPlugin => TryGetValue(() => SessionPlugin);

    [Parameter("Whether a new cluster uses TLS and authentication: 'on' or 'off'; only the embedded AWS allows 'off'")]
    sealed string? ClusterSecurity => TryGetValue(() => ClusterSecurity);

    [Parameter("Safety rules to skip, joined by +, e.g. zero-replicas (./build.sh Docs rules)")]
    [ReadAs(ParameterKind.Names)]
    sealed string? SkipRules => TryGetValue(() => SkipRules);

    [Parameter("Whether the smoke test may write to an index of its own")]
    [ReadAs(ParameterKind.Switch)]
    sealed string? WriteProbe => TryGetValue(() => WriteProbe);

    [Parameter("Whether Quorum writes to test indices during a roll to prove that no write is lost; "
        + "by default, this is on if the smoke test may also write (--write-probe)")]
    [ReadAs(ParameterKind.Switch)]
    sealed string? WriteProof => TryGetValue(() => WriteProof);

    [Parameter("RotateSecrets, Deploy: confirms that you have restarted your applications since Quorum replaced or renewed "
        + "the cluster's CA certificate, so they trust the new one")]
    sealed bool ClientsRestarted => TryGetValue<bool?>(() => ClientsRestarted) ?? false;

    [Parameter("Allows an Elasticsearch version that Quorum refused because of known problems. "
        + "Pass the problem names from the error message, joined by +, e.g. released-earlier")]
    [ReadAs(ParameterKind.Names)]
    sealed string? AllowVersions => TryGetValue(() => AllowVersions);

    [Parameter("Infrastructure options: a JSON object in a profile, or key=value on the command line, e.g. natGateways=one "
        + "(./build.sh Docs profile)")]
    [ReadAs(ParameterKind.Pairs)]
    sealed string? InfraOptions => TryGetValue(() => InfraOptions);

    [Parameter("Allows a change that Quorum refused, such as replacing or deleting a resource. "
        + "Pass the names from the error message, joined by +, e.g. es-a2-data for the data volume of slot es-a2")]
    [ReadAs(ParameterKind.Names)]
    sealed string? Allow => TryGetValue(() => Allow);

    [Parameter("Shows what the targets would change, and changes nothing")]
    sealed bool DryRun => TryGetValue<bool?>(() => DryRun) ?? false;
}
