using System.ComponentModel.DataAnnotations;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Infra.Config;
using Quorum.Rollout.Versions;

namespace Quorum.Base.Input.Settings;

/// <summary>
/// All settings of the pipeline as one immutable value, read from the build's parameters and validated before the first stage. For each
/// property with <see cref="SettingAttribute"/>, its type and attributes determine parsing, validation and the JSON schema.
/// </summary>
internal sealed record QuorumSettings
{
    internal const string ArtifactsFolderName = "artifacts";

    /// <summary>Repository root. Relative paths start here.</summary>
    public required string Root { get; init; }

    /// <summary>Name of the Nuke profile: <c>local</c>, <c>staging</c>, <c>prod</c>.</summary>
    public required string Profile { get; init; }

    /// <summary>The profiles that <see cref="Profile"/> inherits from, such as <c>prod</c> in <c>--profile prod+large</c>.</summary>
    internal IReadOnlyList<string> EarlierProfiles { get; init; } = [];

    /// <summary><c>local</c>: the embedded AWS on loopback. <c>aws</c>: the account the credentials belong to.</summary>
    [Setting(OptionPropagation.Connection)]
    public required CloudKind Cloud { get; init; }

    /// <summary>
    /// The custom endpoint in <c>AWS_ENDPOINT_URL</c>, which the AWS SDK applies automatically. Null if the standard AWS endpoints are
    /// used.
    /// </summary>
    public Uri? AwsEndpoint { get; init; }

    /// <summary>
    /// Whether AWS is emulated on this machine, either by the embedded AWS or at a loopback <c>AWS_ENDPOINT_URL</c>. If so, the nodes may
    /// be simulated, and simulated nodes do not need an image built by Docker.
    /// </summary>
    public bool OnThisMachine => Cloud == CloudKind.Local || AwsEndpoint is { IsLoopback: true };

    [Setting(OptionPropagation.Connection)]
    public required string ClusterName { get => Infra.ClusterName; init => Infra = Infra with { ClusterName = value }; }

    [Setting(OptionPropagation.Connection, "DeployRegion")]
    public required string Region { get => Infra.Region; init => Infra = Infra with { Region = value }; }

    /// <summary>A region to accept even though the AWS SDK does not list it yet.</summary>
    [Setting(OptionPropagation.Connection)]
    public string? NewRegion { get; init; }

    /// <summary>A file in the image's folder that takes the place of <c>config/elasticsearch.yml</c>.</summary>
    [Setting(OptionPropagation.Configuration)]
    public string? ElasticsearchYml { get; init; }

    /// <summary>The name of another profile whose files in <c>cluster/</c> also apply to this profile.</summary>
    [Setting(OptionPropagation.Configuration)]
    public string? ClusterFilesOf { get; init; }

    /// <summary>The 12-digit AWS account ID. Quorum refuses to deploy to any other account.</summary>
    [Setting(OptionPropagation.Connection, "DeployAccount")]
    public required string AccountId { get => Infra.AccountId; init => Infra = Infra with { AccountId = value }; }

    /// <summary>Port of the embedded AWS on 127.0.0.1 (Cloud = local only).</summary>
    [Setting(OptionPropagation.Connection), Range(Limits.MinPort, Limits.MaxPort)]
    public required int LocalPort { get; init; }

    /// <summary>How the embedded AWS runs ECS tasks: auto, containers or simulated.</summary>
    [Setting(OptionPropagation.Configuration), AllowedValues("auto", "containers", "simulated")]
    public required string LocalRuntime { get; init; }

    [Setting(OptionPropagation.Configuration), AllowedValues(InfraConfigValidator.ZoneCount)]
    public required int ZoneCount { get; init; }

    [Setting(OptionPropagation.Configuration)]
    public required int SlotsPerZone { get => Infra.SlotsPerZone; init => Infra = Infra with { SlotsPerZone = value }; }

    [Setting(OptionPropagation.Configuration, "SlotInstanceType")]
    public required string InstanceType { get => Infra.InstanceType; init => Infra = Infra with { InstanceType = value }; }

    /// <summary>Size of each slot's data volume in GiB.</summary>
    [Setting(OptionPropagation.Configuration, "VolumeSize")]
    public required int VolumeSizeGiB { get => Infra.VolumeSize; init => Infra = Infra with { VolumeSize = value }; }

    /// <inheritdoc cref="InfraConfig.NodeGroups"/>
    [Setting(OptionPropagation.Configuration)]
    public string NodeGroups { get => Infra.NodeGroups; init => Infra = Infra with { NodeGroups = value }; }

    [Setting(OptionPropagation.Configuration)]
    public required string VpcCidr { get => Infra.VpcCidr; init => Infra = Infra with { VpcCidr = value }; }

    /// <summary>ECR repository name, e.g. <c>quorum/elasticsearch</c>.</summary>
    [Setting(OptionPropagation.Configuration)]
    public required string RepositoryName { get => Infra.RepositoryName; init => Infra = Infra with { RepositoryName = value }; }

    /// <summary>Whether the cluster has Kibana.</summary>
    [Setting(OptionPropagation.Configuration)]
    public bool Kibana { get => Infra.Kibana; init => Infra = Infra with { Kibana = value }; }

    /// <summary>
    /// The product whose image these settings describe: normally <c>elasticsearch</c>, but <c>kibana</c> for <see cref="OfKibana"/>.
    /// </summary>
    internal string Product { get; private init; } = "elasticsearch";

    internal bool AreOfKibana => Product == "kibana";

    /// <summary>
    /// A copy of these settings for pinning, building and pushing Kibana's image. Even if the Elasticsearch image is multi-platform,
    /// Kibana's image needs only one platform, because its Fargate task is configured to match the image.
    /// </summary>
    internal QuorumSettings OfKibana => this with
    {
        Product = "kibana",
        RepositoryName = Infra.KibanaRepositoryName,
        BaseImage = LocalKibanaImage ?? MirroredKibanaImage ?? OfficialKibanaImage,
        Platform = EnginePlatform ?? Platforms[0],
    };

    internal string OfficialKibanaImage => $"docker.elastic.co/kibana/kibana:{ElasticsearchVersion}";

    /// <summary>
    /// Kibana's image in the same mirror as the Elasticsearch base image. Null if the base image does not use Elastic's repository names.
    /// </summary>
    private string? MirroredKibanaImage =>
        BaseImage.Split(["/elasticsearch/elasticsearch:", "/kibana/kibana:"], StringSplitOptions.None) is [var mirror, _]
            ? $"{mirror}/kibana/kibana:{ElasticsearchVersion}"
            : null;

    /// <summary>The name of Kibana's base image in the Docker engine that the embedded AWS uses. Null in other environments.</summary>
    internal string? LocalKibanaImage { get; init; }

    private string? EnginePlatform { get; init; }

    /// <summary>
    /// Returns a copy of these settings whose image platform matches the local Docker engine. An image for another platform would need CPU
    /// emulation, under which Elasticsearch does not start.
    /// </summary>
    /// <param name="platform">The Docker engine's native platform, or null if there is no engine.</param>
    internal QuorumSettings WithEnginePlatform(string? platform) => platform is null
        ? this
        : this with { EnginePlatform = platform, Platform = Platforms.Contains(platform) ? Platform : platform };

    /// <summary>Elasticsearch version, e.g. <c>8.19.26</c>; the base image's tag must agree.</summary>
    [Setting(OptionPropagation.Configuration)]
    public required string ElasticsearchVersion { get; init; }

    /// <summary>Base image reference without digest, e.g. <c>docker.elastic.co/elasticsearch/elasticsearch:8.19.26</c>.</summary>
    [Setting(OptionPropagation.Configuration)]
    public string BaseImage { get => field ?? $"{OfficialImages}{ElasticsearchVersion}"; init; }

    /// <summary>
    /// The base images that the embedded AWS can use, in order of preference: the configured image, then the offline test images.
    /// </summary>
    public IReadOnlyList<string> BaseImages =>
        [BaseImage, $"{SecureTestImages}{ElasticsearchVersion}", $"{TestImages}{ElasticsearchVersion}"];

    /// <summary>The prefix of Elastic's official images, which are used when BaseImage is not set.</summary>
    public const string OfficialImages = "docker.elastic.co/elasticsearch/elasticsearch:";

    /// <summary>The prefix of the offline test images, which contain Elasticsearch without X-Pack.</summary>
    public const string TestImages = "quorum.test/elasticsearch:";

    /// <summary>The prefix of the test images that include Elastic's security features (TLS and users).</summary>
    internal const string SecureTestImages = "quorum.test/elasticsearch-security:";

    /// <summary><c>linux/amd64</c>, <c>linux/arm64</c>, or both: <c>linux/amd64+linux/arm64</c>.</summary>
    [Setting(OptionPropagation.Configuration, "ImagePlatform"), AllowedValues("linux/amd64", "linux/arm64", "linux/amd64+linux/arm64")]
    public required string Platform { get; init => field = string.Join('+', value.Split('+').Order(StringComparer.Ordinal)); }

    /// <summary>The individual platforms in <see cref="Platform"/>, in a fixed order.</summary>
    public IReadOnlyList<string> Platforms => Platform.Split('+');

    internal static string PlatformOf(string type) => InstanceTypes.Find(type) is { Arm: true } ? "linux/arm64" : "linux/amd64";

    /// <summary>How REST calls reach the cluster: <c>direct</c> or <c>ssm</c>.</summary>
    [Setting(OptionPropagation.Connection, "ClusterAccess"), AllowedValues("direct", "ssm")]
    public required string Access { get; init; }

    /// <summary>
    /// The path of session-manager-plugin, or null to find it on PATH. With <c>none</c>, each request is sent through SSM Run Command.
    /// </summary>
    [Setting(OptionPropagation.Never)]
    public string? SessionPlugin { get; init; }

    /// <summary>Whether a new cluster gets TLS and users: <c>on</c>, or (only on the embedded AWS) <c>off</c>.</summary>
    [Setting(OptionPropagation.Configuration, "ClusterSecurity"), AllowedValues("on", "off")]
    public string Security { get; init; } = "on";

    /// <summary>The names of the roll's safety rules to skip. They are recorded in the stage's outcome.</summary>
    [Setting(OptionPropagation.Never)]
    public IReadOnlyList<string> SkipRules { get; init; } = [];

    /// <summary>True when the smoke test may create, write and delete an index of its own.</summary>
    [Setting(OptionPropagation.Configuration), Required]
    public bool WriteProbe { get; init; }

    /// <summary>
    /// Whether a roll writes to test indices to prove that no write is lost. If null, the value of <see cref="WriteProbe"/> applies.
    /// </summary>
    [Setting(OptionPropagation.Configuration)]
    public bool? WriteProof { get; init; }

    /// <summary>
    /// Confirms that all applications have loaded the published CA certificates, so that port 9200 may switch to a certificate from a new
    /// CA.
    /// </summary>
    [Setting(OptionPropagation.Never)]
    public bool ClientsRestarted { get; init; }

    /// <summary>The known Elasticsearch versions, from <see cref="KnownVersionsFile"/> or from Quorum's built-in list.</summary>
    public KnownVersions KnownVersions { get; init; } = KnownVersions.Default;

    /// <summary>
    /// The known Elasticsearch version issues that the user accepts for this run, by their names in images/known-versions.json. The stage's
    /// result lists them.
    /// </summary>
    [Setting(OptionPropagation.Never)]
    public IReadOnlyList<string> AllowVersions { get; init; } = [];

    /// <summary>The sources that the settings were read from. Null for settings that were created in code.</summary>
    internal SettingsOrigin? Origin { get; init; }

    internal Consent Consent => new(this);

    /// <summary>
    /// The maximum number of slots that a roll stops at once. If null, only the safety rules limit the number. This is not a build
    /// parameter, because only tests on real nodes use it.
    /// </summary>
    public int? MaxSetSize { get; init; }

    /// <summary>
    /// The configuration passed to the Pulumi program in <c>infra/</c>: the shared settings and the values of <see cref="InfraOptions"/>.
    /// </summary>
    public InfraConfig Infra { get; init; } = new() { ClusterName = "", Region = "", AccountId = "" };

    public ProvisionOptions Provision { get; init; } = new();

    public string ImageFolder => Path.Combine(Root, "images", Product);

    public string ArtifactsFolder => Path.Combine(Root, ArtifactsFolderName);

    /// <summary>The folder where the embedded AWS stores its state for this checkout and profile.</summary>
    public string LocalFolder => Path.Combine(Root, ".nuke", "temp", "local", Profile);

    /// <summary>The credentials file of the embedded AWS. AWS tools can use it as <c>AWS_SHARED_CREDENTIALS_FILE</c>.</summary>
    public string LocalKeyFile => Path.Combine(LocalFolder, "credentials");

    /// <summary>The command prefix that runs the AWS CLI in the shell commands that Quorum prints.</summary>
    internal ShellCommand AwsCli => Cloud == CloudKind.Aws
        ? ShellCommand.Of("aws")
        : ShellCommand.Of($"aws --profile default --endpoint-url {LocalEndpoint}") with
        {
            Variables = [("NO_PROXY", "127.0.0.1"), ("AWS_SHARED_CREDENTIALS_FILE", LocalKeyFile)],
        };

    /// <summary>The shared folder that replaces the S3 snapshot bucket on the embedded AWS.</summary>
    public string LocalSnapshotFolder => Path.Combine(LocalFolder, "snapshots");

    /// <summary>
    /// The folder for the embedded AWS's backups, with one subfolder per bucket. All profiles share it, so backups survive the deletion of
    /// one profile's embedded AWS.
    /// </summary>
    internal string LocalBackupFolder => Path.Combine(Root, ".nuke", "temp", "backups");

    public string LocalEndpoint => $"http://127.0.0.1:{LocalPort}";

    /// <summary>Path below which the pipeline keeps SSM parameters, e.g. <c>/quorum/quorum-local</c>.</summary>
    public string ParameterPath => Infra.ParameterPath;

    public string EcsClusterName => ClusterName;
}

/// <summary>How this run applies the infrastructure.</summary>
internal sealed record ProvisionOptions
{
    /// <summary>Whether to refresh the stack's state before planning, so that manually deleted resources are recreated.</summary>
    public bool Refresh { get; init; } = true;

    /// <summary>The protected resources that this run may replace or delete, as listed in <c>--allow</c>.</summary>
    public IReadOnlyList<string> Allow { get; init; } = [];

    /// <summary>Whether this run has only the deploy role's permissions. Quorum detects this automatically.</summary>
    public bool AsDeployRole { get; init; }
}

internal enum CloudKind { Local, Aws }
