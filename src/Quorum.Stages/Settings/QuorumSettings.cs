using Quorum.Rollout.Versions;

namespace Quorum.Settings;

/// <summary>
/// All settings of the pipeline as one immutable value, read from the build's parameters and validated before the first stage.
/// </summary>
public sealed record QuorumSettings
{
    /// <summary>Repository root. Relative paths start here.</summary>
    public required string Root { get; init; }

    /// <summary>Name of the Nuke profile: <c>local</c>, <c>staging</c>, <c>prod</c>.</summary>
    public required string Profile { get; init; }

    /// <summary><c>local</c>: the embedded AWS on loopback. <c>aws</c>: the account the credentials belong to.</summary>
    public required CloudKind Cloud { get; init; }

    /// <summary>
    /// Where AWS is asked instead of at Amazon: <c>AWS_ENDPOINT_URL</c>, which its clients read by themselves. Null: at Amazon.
    /// </summary>
    public Uri? AwsEndpoint { get; init; }

    /// <summary>AWS is played on this machine, whatever the profile. Its nodes need no image that a Docker engine built.</summary>
    public bool OnThisMachine => Cloud == CloudKind.Local || AwsEndpoint is { IsLoopback: true };

    public required string ClusterName { get; init; }

    public required string Region { get; init; }

    /// <summary>12 digits. Deploying into any other account is refused.</summary>
    public required string AccountId { get; init; }

    /// <summary>Port of the embedded AWS on 127.0.0.1 (Cloud = local only).</summary>
    public required int LocalPort { get; init; }

    /// <summary>What runs the tasks of the embedded AWS: auto | containers | simulated.</summary>
    public required string LocalRuntime { get; init; }

    public required int ZoneCount { get; init; }

    public required int SlotsPerZone { get; init; }

    public required string InstanceType { get; init; }

    /// <summary>Size of each slot's data volume in GiB.</summary>
    public required int VolumeSizeGiB { get; init; }

    public required string VpcCidr { get; init; }

    /// <summary>ECR repository name, e.g. <c>quorum/elasticsearch</c>.</summary>
    public required string RepositoryName { get; init; }

    /// <summary>Elasticsearch version, e.g. <c>8.19.26</c>; the base image's tag must agree.</summary>
    public required string ElasticsearchVersion { get; init; }

    /// <summary>Base image reference without digest, e.g. <c>docker.elastic.co/elasticsearch/elasticsearch:8.19.26</c>.</summary>
    public required string BaseImage { get; init; }

    /// <summary>
    /// Base images that the embedded AWS can use, best first: the configured one, then the one for tests without a registry.
    /// </summary>
    public IReadOnlyList<string> BaseImages => [BaseImage, $"{TestImages}{ElasticsearchVersion}"];

    /// <summary>Prefix of Elastic's own images, for a base image that is not given.</summary>
    public const string OfficialImages = "docker.elastic.co/elasticsearch/elasticsearch:";

    /// <summary>Prefix of images for tests without a registry. Their Elasticsearch has no x-pack.</summary>
    public const string TestImages = "quorum.test/elasticsearch:";

    /// <summary><c>linux/amd64</c>, <c>linux/arm64</c>, or both: <c>linux/amd64+linux/arm64</c>.</summary>
    public required string Platform { get; init; }

    /// <summary><see cref="Platform"/>, one by one, in a fixed order.</summary>
    public IReadOnlyList<string> Platforms => [.. Platform.Split('+').Order(StringComparer.Ordinal)];

    /// <summary>How REST calls reach the cluster: <c>direct</c> or <c>ssm</c>.</summary>
    public required string Access { get; init; }

    /// <summary>Whether a new cluster gets TLS and users: <c>on</c>, or (only on the embedded AWS) <c>off</c>.</summary>
    public string Security { get; init; } = "on";

    /// <summary>Rollout rules switched off by name; recorded in the outcome.</summary>
    public IReadOnlyList<string> SkipRules { get; init; } = [];

    /// <summary>True when the smoke test may create, write and delete an index of its own.</summary>
    public bool WriteProbe { get; init; }

    /// <summary>The list of <see cref="KnownVersionsFile"/>, or the built-in one.</summary>
    public KnownVersions KnownVersions { get; init; } = KnownVersions.Default;

    /// <summary>Names of known problems (images/known-versions.json) accepted for this run; recorded in the outcome.</summary>
    public IReadOnlyList<string> AllowVersions { get; init; } = [];

    /// <summary>
    /// Largest number of slots that a roll stops at once; null leaves it to the rules. Not a parameter: only tests on real nodes use it.
    /// </summary>
    public int? MaxSetSize { get; init; }

    /// <summary>Options of the infrastructure that have no parameter of their own, as <c>key=value</c> pairs; empty for none.</summary>
    public string InfraOptions { get; init; } = "";

    public string ImageFolder => Path.Combine(Root, "images", "elasticsearch");

    public string ArtifactsFolder => Path.Combine(Root, "artifacts");

    /// <summary>State of the embedded AWS of this checkout and profile.</summary>
    public string LocalFolder => Path.Combine(Root, ".nuke", "temp", "local", Profile);

    /// <summary>The embedded AWS's key, for AWS's own tools as <c>AWS_SHARED_CREDENTIALS_FILE</c>.</summary>
    public string LocalKeyFile => Path.Combine(LocalFolder, "credentials");

    /// <summary>Folder that the embedded AWS's slots share instead of a bucket.</summary>
    public string LocalSnapshotFolder => Path.Combine(LocalFolder, "snapshots");

    public string LocalEndpoint => $"http://127.0.0.1:{LocalPort}";

    /// <summary>Path below which the pipeline keeps SSM parameters, e.g. <c>/quorum/quorum-local</c>.</summary>
    public string ParameterPath => $"/quorum/{ClusterName}";

    public string EcsClusterName => ClusterName;
}

public enum CloudKind { Local, Aws }
