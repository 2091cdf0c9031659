using Nuke.Common;
using Quorum.Settings;

// The fields only declare the parameters, for the reader and for --help. SettingsReader takes the values by name from what was read,
// and converts them. The defaults are in .nuke/parameters.json (the local profile).
partial class Build
{
    [Parameter("Where to deploy: 'local' (the embedded AWS on this machine) or 'aws'")]
    readonly string? Cloud;

    [Parameter("Name of the ECS cluster and of all that belongs to it")]
    readonly string? ClusterName;

    [Parameter("AWS region")]
    readonly string? DeployRegion;

    [Parameter("A region that AWS opened after this version of Quorum came out; DeployRegion may then name it")]
    readonly string? NewRegion;

    [Parameter("The 12 digits of the AWS account to deploy into; any other account is refused")]
    readonly string? DeployAccount;

    [Parameter("Port of the embedded AWS on 127.0.0.1")]
    readonly string? LocalPort;

    [Parameter("What runs the tasks of the embedded AWS: 'auto', 'containers' (a Docker engine) or 'simulated'")]
    readonly string? LocalRuntime;

    [Parameter("Number of availability zones; 3")]
    readonly string? ZoneCount;

    [Parameter("Elasticsearch slots (one instance, one volume, one node) in each zone")]
    readonly string? SlotsPerZone;

    [Parameter("EC2 instance type of the slots")]
    readonly string? SlotInstanceType;

    [Parameter("Size of each slot's data volume in GiB")]
    readonly string? VolumeSize;

    [Parameter("Private IPv4 block of the VPC, /16 to /20")]
    readonly string? VpcCidr;

    [Parameter("Name of the ECR repository")]
    readonly string? RepositoryName;

    [Parameter("Elasticsearch version to run, e.g. 8.19.26")]
    readonly string? ElasticsearchVersion;

    [Parameter("Base image by tag; Elastic's of ElasticsearchVersion when not given. Its digest is in images/elasticsearch/base.lock.json")]
    readonly string? BaseImage;

    [Parameter("Platform of the image: 'linux/amd64', 'linux/arm64' or, in one index, 'linux/amd64+linux/arm64'")]
    [ReadAs(ParameterKind.Names)]
    readonly string? ImagePlatform;

    [Parameter("How REST calls reach the cluster: 'direct' or 'ssm' (through the bastion)")]
    readonly string? ClusterAccess;

    [Parameter("TLS and users of a new cluster: 'on', or on the embedded AWS only 'off'")]
    readonly string? ClusterSecurity;

    [Parameter("Rollout rules to leave out, by name, joined by +; recorded in the outcome")]
    [ReadAs(ParameterKind.Names)]
    readonly string? SkipRules;

    [Parameter("Whether the smoke test may write to an index of its own")]
    [ReadAs(ParameterKind.Switch)]
    readonly string? WriteProbe;

    [Parameter("Known problems of a version to accept, by name, joined by +; recorded in the outcome")]
    [ReadAs(ParameterKind.Names)]
    readonly string? AllowVersions;

    [Parameter("Options of the infrastructure as key=value pairs joined by ;, e.g. natGateways=one;kmsKey=own (infra/README.md)")]
    [ReadAs(ParameterKind.Pairs)]
    readonly string? InfraOptions;

    [Parameter("Volumes and others that ProvisionInfra may replace or delete this time, by name, joined by +, e.g. es-a2-data")]
    [ReadAs(ParameterKind.Names)]
    readonly string? Allow;

    [Parameter("Tells what the targets would change, and changes nothing")]
    readonly bool DryRun;
}
