using System.Net;
using System.Text.RegularExpressions;
using Docker.DotNet;
using Docker.DotNet.Models;
using Polly;
using Polly.Retry;
using Quorum.Base.Clients.Docker;
using Quorum.Base.Clients.Registry;
using Quorum.Foundation;

namespace Quorum.Features.Images.Registry;

/// <param name="Digest">As reported by the engine; null when the registry has the tag already and refuses to change it.</param>
internal sealed record PushResult(string? Digest, int Pushed, int Present, int Attempts = 1)
{
    /// <summary>Podman says nothing about layers.</summary>
    private string What => (Pushed, Present) switch
    {
        (0, 0) => "the image",
        (_, 0) => Words.Count(Pushed, "layer"),
        _ => $"{Words.Count(Pushed, "layer")}, {Present} {(Present == 1 ? "was" : "were")} already in ECR",
    };

    public string Describe() => $"pushed {What}{(Attempts > 1 ? $", in {Attempts} attempts" : "")}";
}

/// <summary>Pushes through the engine. A repeated push sends only the missing layers.</summary>
/// <param name="firstDelay">Wait before the second attempt; it doubles each time. Null for a second.</param>
internal sealed class ImagePusher(DockerEngine engine, RegistryLogin login, IClock clock, TimeSpan? firstDelay = null)
{
    public const int MaxRetries = 6;

    private static readonly TimeSpan SilenceLimit = TimeSpan.FromMinutes(5), MaxDelay = TimeSpan.FromSeconds(30);

    // Engines pass on the registry's answer only as text. A status code follows a space; digits in a digest or an address do not.
    private const string TagTaken = "tag is immutable|repository is immutable|ImageTagAlreadyExists|cannot be overwritten";

    // With the containerd image store the engine leaves out the registry's reason.
    private const string ManifestRefused = @"/manifests/\S+ 400 Bad Request";

    private const string LoginRefused = @"no basic auth credentials|unauthorized|token has expired|authentication required| 401\b";

    private const string Passing =
        @"toomanyrequests| 429\b|throttl|rate exceeded| 50[0234]\b|internal server error|bad gateway|service unavailable|timeout"
        + "|EOF|connection reset|broken pipe|connection refused|use of closed|blob upload (unknown|invalid)";

    // This is a property, because the text of a suggested command depends on the current run.
    private static (string, string)[] Known =>
    [
        (
            "refuses the login",
            "Check that DeployAccount and DeployRegion match the credentials, and that this machine's clock is right."),
        ("no such image|image not known|does not exist locally",
            $"The Docker engine no longer has the image. To rebuild it, run {Advice.To("BuildImage PushToEcr")}"),
        (
            "registry cannot write",
            $"The disk that holds .nuke/temp/local is full or read-only: free space there, then run {Advice.Rerun}"),
        BuildMessages.FullDisk,
        ("name unknown|repository.*not exist", $"The repository was deleted during the push: run {Advice.Rerun}"),
        (
            "denied|403 Forbidden",
            "Grant your IAM role or user the permissions ecr:InitiateLayerUpload, UploadLayerPart, CompleteLayerUpload, PutImage and "
                + "BatchCheckLayerAvailability on the repository."),
        (
            "http response to https client|certificate",
            "The Docker engine does not trust this registry. If you use a proxy, install its certificate authority. "
                + "For the embedded registry, add its "
                + "address to insecure-registries in Docker's daemon.json, or mark it insecure in Podman's registries.conf."),
    ];

    /// <param name="localName">Of the image in the engine.</param>
    /// <param name="repository">Its address, without scheme and tag.</param>
    /// <exception cref="StageException">The push failed finally; the message quotes the registry or the engine.</exception>
    public async Task<PushResult> PushAsync(
        string localName, string repository, string tag, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var attempts = 0;
        var pipeline = new ResiliencePipelineBuilder()
            .AddRetry(new RetryStrategyOptions
            {
                ShouldHandle = new PredicateBuilder().Handle<PushException>(error => error.Passes),
                MaxRetryAttempts = MaxRetries,
                Delay = firstDelay ?? TimeSpan.FromSeconds(1),
                MaxDelay = MaxDelay,
                BackoffType = DelayBackoffType.Exponential,
                UseJitter = true,
                OnRetry = retry =>
                {
                    var next = $"attempt {attempts + 1} in {retry.RetryDelay.TotalSeconds:0.0} s: {retry.Outcome.Exception?.Message}";
                    progress.Report(new("push", "retrying", Detail: next));
                    return default;
                },
            })
            .Build();
        try
        {
            await engine.Client.Images.TagImageAsync(localName, new() { RepositoryName = repository, Tag = tag }, cancellation);
            return await pipeline.ExecuteAsync(
                async token => await OnceAsync(repository, tag, progress, ++attempts, token), cancellation);
        }
        catch (Exception error) when (error is PushException or DockerApiException)
        {
            var said = (error as DockerApiException)?.ResponseBody ?? error.Message;
            throw new StageException(
                $"The push of {repository}:{tag} failed{(attempts > 1 ? $" {attempts} times, the last time with" : "")}: {said.Trim()}",
                EngineMessages.WayOut(said, Known, $"To retry the push, which sends only the missing layers, run {Advice.Rerun}"),
                error);
        }
    }

    private async Task<PushResult> OnceAsync(
        string repository, string tag, IProgress<StageProgress> progress, int attempt, CancellationToken cancellation)
    {
        var credentials = await login.GetAsync(cancellation);
        var auth = new AuthConfig
        {
            Username = credentials.User,
            Password = credentials.Password,
            ServerAddress = repository.Split('/')[0],
        };
        var messages = new PushMessages(progress, clock);
        var failure = await messages.ReadAsync(
            SilenceLimit,
            (sink, limit) => engine.Client.Images.PushImageAsync(repository, new ImagePushParameters { Tag = tag }, auth, sink, limit),
            cancellation);
        if (messages.Error is null && failure is null && messages.Digest is not null)
            return new(messages.Digest, messages.Pushed, messages.Present, attempt);

        var said = messages.Error ?? (failure as DockerApiException)?.ResponseBody ?? failure?.Message ?? "Docker reported no digest";
        if (Says(TagTaken) || (Says(ManifestRefused) && await IsThereAsync())) return new(null, messages.Pushed, messages.Present, attempt);
        // Without a message it was the connection to the engine that broke.
        var passes = messages.Error is null && failure is not DockerApiException { StatusCode: < HttpStatusCode.InternalServerError };
        if (!Says(LoginRefused)) throw new PushException(said, passes || Says(Passing), failure);
        login.Refused();
        throw new PushException($"the registry refuses the login: {said}", attempt <= 2, failure);

        bool Says(string pattern) => Regex.IsMatch(said, pattern, RegexOptions.IgnoreCase);

        async Task<bool> IsThereAsync()
        {
            using var registry = new OciRegistry(repository, login);
            return await registry.DescribeAsync(tag, cancellation) is not null;
        }
    }

    /// <param name="passes">Trying again may help.</param>
    private sealed class PushException(string message, bool passes, Exception? inner) : Exception(message, inner)
    {
        public bool Passes { get; } = passes;
    }
}
