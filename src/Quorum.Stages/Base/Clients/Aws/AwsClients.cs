using Amazon;
using Amazon.CloudWatchLogs;
using Amazon.EC2;
using Amazon.ECR;
using Amazon.ECS;
using Amazon.KeyManagementService;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.SecurityToken;
using Amazon.SimpleSystemsManagement;
using Quorum.Base.Clients.Aws.Consistency;
using Quorum.Base.Clients.Aws.Pacing;
using Quorum.Base.Clients.Changes;
using Quorum.Base.Clients.Internet;
using Quorum.Base.Clients.Sharing;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Aws;

/// <summary>
/// Creates all AWS clients. The local profile uses the embedded AWS and its access key. Other profiles use the default credential chain in
/// the configured region. Clients are created on first use and live as long as this object.
/// </summary>
internal sealed partial class AwsClients : IDisposable
{
    /// <summary>Requests to a service with one global endpoint are signed for this region.</summary>
    private const string GlobalRegion = "us-east-1";

    private readonly List<IDisposable> _created = [];
    private readonly Lock _lock = new();
    private readonly UserCredentials _userCredentials = new();
    private readonly AwsRateLimiter _rateLimiter;
    private readonly KnownParameters _parameters;
    private readonly QuorumSettings _settings;
    private IAmazonS3? _s3;
    private IAmazonKeyManagementService? _kms;

    internal AwsClients(QuorumSettings settings, IClock clock)
    {
        _settings = settings;
        _rateLimiter = new(clock);
        _parameters = new(clock);
        Time = new(clock);
        Facts = new(() => clock.Now, MayBeTransient);
    }

    internal AwsTime Time { get; }

    /// <summary>The credentials of an assumed role, which replace the default credentials. Set them before the first call.</summary>
    internal AWSCredentials? RoleCredentials { get; set; }

    /// <summary>Receives a notification from the AWS and Elasticsearch clients before each write request.</summary>
    internal WriteNotifier Changes { get; } = new();

    internal StoppedSlots StoppedSlots { get; } = new();

    /// <summary>The cache of what this run has read through these clients.</summary>
    internal Facts Facts { get; }

    /// <summary>Checks the cluster's lock before each change. It is set only while a run holds the lock.</summary>
    internal CallPermit? GetLockCheck { get; set; }

    public IAmazonECS Ecs => GetOrCreate(ref field, () => new EcsClient(ConfigureWithLockCheck(new AmazonECSConfig()), this));

    public IAmazonECR Ecr => GetOrCreate(ref field, () => new EcrClient(Configure(new AmazonECRConfig()), this, Facts));

    public IAmazonEC2 Ec2 => GetOrCreate(ref field, () => new Ec2Client(ConfigureWithLockCheck(new AmazonEC2Config()), this));

    public IAmazonSimpleSystemsManagement Ssm =>
        GetOrCreate(ref field, () => new SsmClient(Configure(new AmazonSimpleSystemsManagementConfig()), this, NewTags(), Facts));

    public IAmazonSecurityTokenService Sts =>
        GetOrCreate(ref field, () => new StsClient(Configure(new AmazonSecurityTokenServiceConfig()), this));

    public IAmazonCloudWatchLogs Logs =>
        GetOrCreate(ref field, () => new LogsClient(Configure(new AmazonCloudWatchLogsConfig()), _rateLimiter));

    internal IAmazonS3 S3() =>
        GetOrCreate(ref _s3, () => new S3Client(Configure(new AmazonS3Config { ForcePathStyle = UsesCustomEndpoint }), _rateLimiter));

    /// <summary>
    /// Creates an S3 client for a region, because S3 serves a bucket only in its own region. The caller disposes of the client.
    /// </summary>
    internal IAmazonS3 S3In(string region)
    {
        var config = Configure(new AmazonS3Config { ForcePathStyle = UsesCustomEndpoint });
        config.AuthenticationRegion = region;
        if (_settings.Cloud == CloudKind.Aws) config.RegionEndpoint = RegionEndpoint.GetBySystemName(region);
        return new S3Client(config, _rateLimiter);
    }

    internal IAmazonKeyManagementService Kms() =>
        GetOrCreate(ref _kms, () => new KmsClient(Configure(new AmazonKeyManagementServiceConfig()), _rateLimiter));

    /// <summary>
    /// True for the embedded AWS or a custom endpoint. These have no host name per bucket, so they need path-style S3 URLs.
    /// </summary>
    private bool UsesCustomEndpoint => _settings.Cloud == CloudKind.Local || _settings.AwsEndpoint is not null;

    /// <summary>Creates clients with the permissions of an assumed role. The caller disposes of them.</summary>
    public RoleClients As(AWSCredentials role) => new(
        new EcrClient(Configure(new AmazonECRConfig(), role), this, cache: null),
        new SsmClient(Configure(new AmazonSimpleSystemsManagementConfig(), role), this, NewTags(), cache: null),
        new LogsClient(Configure(new AmazonCloudWatchLogsConfig(), role), _rateLimiter));

    /// <summary>
    /// Creates an HTTP client that signs AWS requests. Quorum calls some services this way to avoid depending on SDK packages that a NuGet
    /// feed may lack. The caller disposes of the client.
    /// </summary>
    /// <param name="service">The first label of the service's host name, which is also its signing name.</param>
    internal HttpClient SigningClient(string service) => SigningClient(service, lockCheck: null, writes: false);

    /// <summary>
    /// Creates an HTTP client that signs one write request to AWS. The running command is first recorded as in progress, so that an
    /// interruption can be detected. The client sends nothing if this run's lock on the cluster may have expired.
    /// </summary>
    internal async Task<HttpClient> SigningWriteClientAsync(string service)
    {
        await Changes.NotifyAsync(Change.Lasting);
        return SigningClient(service, await LockCheckAsync(), writes: true);
    }

    private HttpClient SigningClient(string service, Action? lockCheck, bool writes)
    {
        var isLocal = _settings.Cloud == CloudKind.Local;
        var key = RoleCredentials ?? (isLocal ? LocalCredentials : _userCredentials);
        var transport = HttpTransport.CreateHandler(CaBundle.Handler(new() { UseProxy = !isLocal }));
        if (lockCheck is not null) transport = LockFence.WithLockCheck(lockCheck, transport);
        var signing = new SigningHandler(key, IsGlobal(service) ? GlobalRegion : _settings.Region, service) { InnerHandler = transport };
        var paced = new RateLimitingHandler(_rateLimiter, service) { InnerHandler = signing };
        return new(new SharedQueries(Facts, writes) { InnerHandler = paced })
        {
            BaseAddress = new(isLocal ? _settings.LocalEndpoint : EndpointOnAws(service)),
            Timeout = Timeout.InfiniteTimeSpan,
        };
    }

    private static bool IsGlobal(string service) => service is "route53" or "iam";

    private string EndpointOnAws(string service)
    {
        var region = RegionEndpoint.GetBySystemName(_settings.Region);
        var host = IsGlobal(service) ? service : $"{service}.{region.SystemName}";
        return RunEnvironment.Get("AWS_ENDPOINT_URL") ?? $"https://{host}.{region.PartitionDnsSuffix}";
    }

    /// <summary>The embedded AWS has its own access key, so real credentials are never sent to it.</summary>
    private LocalAccessKey LocalCredentials => new(_settings.LocalKeyFile);

    /// <summary>
    /// Sets a client's endpoint and credentials. Requests are signed for the configured region, even if the host in <c>AWS_ENDPOINT_URL</c>
    /// contains no region.
    /// </summary>
    private T Configure<T>(T config, AWSCredentials? role = null) where T : ClientConfig
    {
        config.AuthenticationRegion = _settings.Region;
        if (_settings.Cloud == CloudKind.Local)
        {
            (config.ServiceURL, config.DefaultAWSCredentials) = (_settings.LocalEndpoint, LocalCredentials);

            // The user's variables may turn these on, and the SDK refuses both for a custom endpoint.
            (config.UseFIPSEndpoint, config.UseDualstackEndpoint) = (false, false);
        }
        else
        {
            (config.RegionEndpoint, config.DefaultAWSCredentials) = (RegionEndpoint.GetBySystemName(_settings.Region), _userCredentials);
        }

        config.DefaultAWSCredentials = role ?? RoleCredentials ?? config.DefaultAWSCredentials;
        if (_settings.Cloud == CloudKind.Aws) config.HttpClientFactory ??= new SdkHttp();
        return config;
    }

    private T ConfigureWithLockCheck<T>(T config) where T : ClientConfig
    {
        config.HttpClientFactory = new LockFence.CheckingClientFactory();
        return Configure(config);
    }

    private static bool MayBeTransient(Exception failure) =>
        failure is not AmazonServiceException answer || AwsFailures.IsTransient(answer);

    private TeamTags NewTags() => new(_settings.Infra.Tags);

    private Task<Action?> LockCheckAsync() => GetLockCheck?.Invoke() ?? Task.FromResult<Action?>(null);

    public void Dispose()
    {
        lock (_lock)
        {
            foreach (var client in _created) client.Dispose();
            _created.Clear();
        }
    }

    private T GetOrCreate<T>(ref T? field, Func<T> make) where T : class, IDisposable
    {
        lock (_lock)
        {
            if (field is not null) return field;
            if (_settings.Cloud == CloudKind.Aws && _created is []) UserAwsFiles.RequireReadable();

            field = make();
            _created.Add(field);
            return field;
        }
    }
}

internal sealed record RoleClients(IAmazonECR Ecr, IAmazonSimpleSystemsManagement Ssm, IAmazonCloudWatchLogs Logs) : IDisposable
{
    public void Dispose()
    {
        Ecr.Dispose();
        Ssm.Dispose();
        Logs.Dispose();
    }
}
