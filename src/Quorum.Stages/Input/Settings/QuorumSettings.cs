using System.ComponentModel.DataAnnotations;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Infra.Config;
using Quorum.Input.Settings;
using Quorum.Rollout.Versions;

namespace Quorum.Settings;

/// <summary>
/// All settings of the pipeline as one immutable value, read from the build's parameters and validated before the first stage.
/// A property with <see cref="SettingAttribute"/> is read, checked and described to editors by its type and attributes.
/// </summary>
public sealed record QuorumSettings
{
    /// <summary>Repository root. Relative paths start here.</summary>
    public required string Root { get; init; }

    /// <summary>Name of the Nuke profile: <c>local</c>, <c>staging</c>, <c>prod</c>.</summary>
    public required string Profile { get; init; }

    /// <summary>Those that <see cref="Profile"/> builds on: <c>prod</c> in <c>--profile prod+large</c>.</summary>
    internal IReadOnlyList<string> EarlierProfiles { get; init; } = [];

    /// <summary><c>local</c>: the embedded AWS on loopback. <c>aws</c>: the account the credentials belong to.</summary>
    [Setting(Carry.Address)]
    public required CloudKind Cloud { get; init; }

    /// <summary>
    /// Where AWS is asked instead of at Amazon: <c>AWS_ENDPOINT_URL</c>, which its clients read by themselves. Null: at Amazon.
    /// </summary>
    public Uri? AwsEndpoint { get; init; }

    /// <summary>AWS is played on this machine, whatever the profile. Its nodes need no image that a Docker engine built.</summary>
    public bool OnThisMachine => Cloud == CloudKind.Local || AwsEndpoint is { IsLoopback: true };

    [Setting(Carry.Address)]
    public required string ClusterName { get => Infra.ClusterName; init => Infra = Infra with { ClusterName = value }; }

    [Setting(Carry.Address, "DeployRegion")]
    public required string Region { get => Infra.Region; init => Infra = Infra with { Region = value }; }

    /// <summary>A region that counts as known, although the AWS SDK does not list it.</summary>
    [Setting(Carry.Address)]
    public string? NewRegion { get; init; }

    /// <summary>A file in the image's folder that takes the place of <c>config/elasticsearch.yml</c>.</summary>
    [Setting(Carry.Shape)]
    public string? ElasticsearchYml { get; init; }

    /// <summary>Another profile, whose files in <c>cluster/</c> apply to this one too.</summary>
    [Setting(Carry.Shape)]
    public string? ClusterFilesOf { get; init; }

    /// <summary>12 digits. Deploying into any other account is refused.</summary>
    [Setting(Carry.Address, "DeployAccount")]
    public required string AccountId { get => Infra.AccountId; init => Infra = Infra with { AccountId = value }; }

    /// <summary>Port of the embedded AWS on 127.0.0.1 (Cloud = local only).</summary>
    [Setting(Carry.Address), Range(Limits.MinPort, Limits.MaxPort)]
    public required int LocalPort { get; init; }

    /// <summary>What runs the tasks of the embedded AWS: auto | containers | simulated.</summary>
    [Setting(Carry.Shape), AllowedValues("auto", "containers", "simulated")]
    public required string LocalRuntime { get; init; }

    [Setting(Carry.Shape), AllowedValues(InfraConfigValidator.ZoneCount)]
    public required int ZoneCount { get; init; }

    [Setting(Carry.Shape)]
    public required int SlotsPerZone { get => Infra.SlotsPerZone; init => Infra = Infra with { SlotsPerZone = value }; }

    [Setting(Carry.Shape, "SlotInstanceType")]
    public required string InstanceType { get => Infra.InstanceType; init => Infra = Infra with { InstanceType = value }; }

    /// <summary>Size of each slot's data volume in GiB.</summary>
    [Setting(Carry.Shape, "VolumeSize")]
    public required int VolumeSizeGiB { get => Infra.VolumeSize; init => Infra = Infra with { VolumeSize = value }; }

    /// <inheritdoc cref="InfraConfig.NodeGroups"/>
    [Setting(Carry.Shape)]
    public string NodeGroups { get => Infra.NodeGroups; init => Infra = Infra with { NodeGroups = value }; }

    [Setting(Carry.Shape)]
    public required string VpcCidr { get => Infra.VpcCidr; init => Infra = Infra with { VpcCidr = value }; }

    /// <summary>ECR repository name, e.g. <c>quorum/elasticsearch</c>.</summary>
    [Setting(Carry.Shape)]
    public required string RepositoryName { get => Infra.RepositoryName; init => Infra = Infra with { RepositoryName = value }; }

    /// <summary>Whether the cluster has Kibana.</summary>
    [Setting(Carry.Shape)]
    public bool Kibana { get => Infra.Kibana; init => Infra = Infra with { Kibana = value }; }

    /// <summary>Whose image these settings describe: <c>elasticsearch</c>, or in <see cref="OfKibana"/> <c>kibana</c>.</summary>
    internal string Product { get; private init; } = "elasticsearch";

    internal bool AreOfKibana => Product == "kibana";

    /// <summary>The settings with which Kibana's image is pinned, built and pushed. Fargate has either processor.</summary>
    internal QuorumSettings OfKibana => this with
    {
        Product = "kibana",
        RepositoryName = Infra.KibanaRepositoryName,
        BaseImage = LocalKibanaImage ?? MirroredKibanaImage ?? OfficialKibanaImage,
        Platform = EnginePlatform ?? Platforms[0],
    };

    internal string OfficialKibanaImage => $"docker.elastic.co/kibana/kibana:{ElasticsearchVersion}";

    /// <summary>A mirror of Elastic's registry keeps the names of both images. This is null for any other base image.</summary>
    private string? MirroredKibanaImage =>
        BaseImage.Split(["/elasticsearch/elasticsearch:", "/kibana/kibana:"], StringSplitOptions.None) is [var mirror, _]
            ? $"{mirror}/kibana/kibana:{ElasticsearchVersion}"
            : null;

    /// <summary>Kibana's base image as the Docker engine of the embedded AWS has it; null elsewhere.</summary>
    internal string? LocalKibanaImage { get; init; }

    private string? EnginePlatform { get; init; }

    /// <summary>The settings for a Docker engine that runs the tasks: under emulation, Elasticsearch does not start.</summary>
    /// <param name="platform">Of the engine's processor; null without an engine.</param>
    internal QuorumSettings OnEngineOf(string? platform) => platform is null
        ? this
        : this with { EnginePlatform = platform, Platform = Platforms.Contains(platform) ? Platform : platform };

    /// <summary>Elasticsearch version, e.g. <c>8.19.26</c>; the base image's tag must agree.</summary>
    [Setting(Carry.Shape)]
    public required string ElasticsearchVersion { get; init; }

    /// <summary>Base image reference without digest, e.g. <c>docker.elastic.co/elasticsearch/elasticsearch:8.19.26</c>.</summary>
    [Setting(Carry.Shape)]
    public string BaseImage { get => field ?? $"{OfficialImages}{ElasticsearchVersion}"; init; }

    /// <summary>
    /// Base images that the embedded AWS can use, best first: the configured one, then those for tests without a registry.
    /// </summary>
    public IReadOnlyList<string> BaseImages =>
        [BaseImage, $"{SecureTestImages}{ElasticsearchVersion}", $"{TestImages}{ElasticsearchVersion}"];

    /// <summary>Prefix of Elastic's own images, for a base image that is not given.</summary>
    public const string OfficialImages = "docker.elastic.co/elasticsearch/elasticsearch:";

    /// <summary>Prefix of images for tests without a registry. Their Elasticsearch has no x-pack.</summary>
    public const string TestImages = "quorum.test/elasticsearch:";

    /// <summary>Prefix of the test images that have Elastic's security, so TLS and users.</summary>
    internal const string SecureTestImages = "quorum.test/elasticsearch-security:";

    /// <summary><c>linux/amd64</c>, <c>linux/arm64</c>, or both: <c>linux/amd64+linux/arm64</c>.</summary>
    [Setting(Carry.Shape, "ImagePlatform"), AllowedValues("linux/amd64", "linux/arm64", "linux/amd64+linux/arm64")]
    public required string Platform { get; init => field = string.Join('+', value.Split('+').Order(StringComparer.Ordinal)); }

    /// <summary><see cref="Platform"/>, one by one, in a fixed order.</summary>
    public IReadOnlyList<string> Platforms => Platform.Split('+');

    internal static string PlatformOf(string type) => InstanceTypes.Find(type) is { Arm: true } ? "linux/arm64" : "linux/amd64";

    /// <summary>How REST calls reach the cluster: <c>direct</c> or <c>ssm</c>.</summary>
    [Setting(Carry.Address, "ClusterAccess"), AllowedValues("direct", "ssm")]
    public required string Access { get; init; }

    /// <summary>File of session-manager-plugin; null for the one on PATH; <c>none</c> sends each request by RunCommand.</summary>
    [Setting(Carry.Never)]
    public string? SessionPlugin { get; init; }

    /// <summary>Whether a new cluster gets TLS and users: <c>on</c>, or (only on the embedded AWS) <c>off</c>.</summary>
    [Setting(Carry.Shape, "ClusterSecurity"), AllowedValues("on", "off")]
    public string Security { get; init; } = "on";

    /// <summary>Rollout rules switched off by name; recorded in the outcome.</summary>
    [Setting(Carry.Never)]
    public IReadOnlyList<string> SkipRules { get; init; } = [];

    /// <summary>True when the smoke test may create, write and delete an index of its own.</summary>
    [Setting(Carry.Shape), Required]
    public bool WriteProbe { get; init; }

    /// <summary>Whether a roll writes to indices of its own, to prove that no write is lost. Null: as <see cref="WriteProbe"/>.</summary>
    [Setting(Carry.Shape)]
    public bool? WriteProof { get; init; }

    /// <summary>The applications have read the published CAs, so port 9200 may change to another one.</summary>
    [Setting(Carry.Never)]
    public bool ClientsRestarted { get; init; }

    /// <summary>The list of <see cref="KnownVersionsFile"/>, or the built-in one.</summary>
    public KnownVersions KnownVersions { get; init; } = KnownVersions.Default;

    /// <summary>Names of known problems (images/known-versions.json) accepted for this run; recorded in the outcome.</summary>
    [Setting(Carry.Never)]
    public IReadOnlyList<string> AllowVersions { get; init; } = [];

    /// <summary>Null for settings that a program has made.</summary>
    internal SettingsOrigin? Origin { get; init; }

    internal Consent Consent => new(this);

    /// <summary>
    /// Largest number of slots that a roll stops at once; null leaves it to the rules. Not a parameter: only tests on real nodes use it.
    /// </summary>
    public int? MaxSetSize { get; init; }

    /// <summary>What <c>infra/</c> is told: the settings above that it shares, and the keys of <see cref="InfraOptions"/>.</summary>
    public InfraConfig Infra { get; init; } = new() { ClusterName = "", Region = "", AccountId = "" };

    public ProvisionOptions Provision { get; init; } = new();

    public string ImageFolder => Path.Combine(Root, "images", Product);

    public string ArtifactsFolder => Path.Combine(Root, "artifacts");

    /// <summary>State of the embedded AWS of this checkout and profile.</summary>
    public string LocalFolder => Path.Combine(Root, ".nuke", "temp", "local", Profile);

    /// <summary>The embedded AWS's key, for AWS's own tools as <c>AWS_SHARED_CREDENTIALS_FILE</c>.</summary>
    public string LocalKeyFile => Path.Combine(LocalFolder, "credentials");

    /// <summary>How a printed shell command calls the AWS CLI.</summary>
    internal string AwsCli => Cloud == CloudKind.Aws
        ? "aws"
        : $"NO_PROXY=127.0.0.1 AWS_SHARED_CREDENTIALS_FILE='{LocalKeyFile.Replace("'", @"'\''")}' "
            + $"aws --profile default --endpoint-url {LocalEndpoint}";

    /// <summary>Folder that the embedded AWS's slots share instead of a bucket.</summary>
    public string LocalSnapshotFolder => Path.Combine(LocalFolder, "snapshots");

    /// <summary>Has a folder for each backup bucket. All profiles share it, so that it outlives an embedded AWS.</summary>
    internal string LocalBackupFolder => Path.Combine(Root, ".nuke", "temp", "backups");

    public string LocalEndpoint => $"http://127.0.0.1:{LocalPort}";

    /// <summary>Path below which the pipeline keeps SSM parameters, e.g. <c>/quorum/quorum-local</c>.</summary>
    public string ParameterPath => Infra.ParameterPath;

    public string EcsClusterName => ClusterName;
}

/// <summary>How this run applies the infrastructure.</summary>
public sealed record ProvisionOptions
{
    /// <summary>Reads the account's real state before planning, so that what somebody deleted by hand is made again.</summary>
    public bool Refresh { get; init; } = true;

    /// <summary>Names of guarded resources that this run may replace or delete: the parameter <c>Allow</c>.</summary>
    public IReadOnlyList<string> Allow { get; init; } = [];

    /// <summary>True when this run has only the deploy role's rights. The pipeline finds that out; nobody sets it.</summary>
    public bool AsDeployRole { get; init; }
}

public enum CloudKind { Local, Aws }
