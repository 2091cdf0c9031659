using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;
using Polly;
using Polly.Retry;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Changes;
using Quorum.Base.Clients.Docker;
using Quorum.Base.Clients.Internet;
using Quorum.Base.Clients.Registry;
using Quorum.Features.Images.Content;
using Quorum.Foundation;

namespace Quorum.Features.Images.Registry;

/// <summary>
/// The calls of the OCI distribution API that push an image without an engine, an index over platforms, and a document about an image.
/// </summary>
/// <param name="repository">Its address, without scheme.</param>
internal sealed class OciRegistry(string repository, RegistryLogin login) : IDisposable
{
    private const int MaxRetries = 4;
    private static readonly TimeSpan CallLimit = TimeSpan.FromSeconds(30), FirstDelay = TimeSpan.FromMilliseconds(500);

    private readonly ResiliencePipeline<HttpResponseMessage> _pipeline = new ResiliencePipelineBuilder<HttpResponseMessage>()
        .AddRetry(new RetryStrategyOptions<HttpResponseMessage>
        {
            ShouldHandle = new PredicateBuilder<HttpResponseMessage>()
                .Handle<HttpRequestException>()
                .HandleResult(answer => answer.StatusCode
                    is HttpStatusCode.TooManyRequests or HttpStatusCode.Unauthorized or >= HttpStatusCode.InternalServerError),
            MaxRetryAttempts = MaxRetries,
            Delay = FirstDelay,
            BackoffType = DelayBackoffType.Exponential,
            UseJitter = true,
            OnRetry = retry =>
            {
                if (retry.Outcome.Result is { StatusCode: HttpStatusCode.Unauthorized }) login.Refused();
                retry.Outcome.Result?.Dispose();
                return default;
            },
        })
        .Build();

    private readonly HttpClient _http =
        new(HttpTransport.CreateHandler(CaBundle.Handler())) { BaseAddress = Endpoint(repository), Timeout = CallLimit };

    internal WriteNotifier Changes { get; init; } = new();

    /// <summary>For one call.</summary>
    internal TimeSpan Limit { init => _http.Timeout = value; }

    /// <summary>The manifest as an entry of an index or as a subject, with media type, digest and size; null when there is none.</summary>
    /// <param name="reference">Tag or digest.</param>
    public async Task<JsonObject?> DescribeAsync(string reference, CancellationToken cancellation)
    {
        using var answer = await SendAsync(HttpMethod.Get, $"manifests/{reference}", null, "", cancellation);
        if (answer.StatusCode == HttpStatusCode.NotFound) return null;
        await RequireAsync(answer, $"read {reference}", cancellation);
        return Descriptor(answer.Content.Headers.ContentType?.MediaType ?? "", await answer.Content.ReadAsByteArrayAsync(cancellation));
    }

    /// <summary>Uploads a blob unless it is there.</summary>
    /// <returns>True when it was uploaded, false when the registry already had it.</returns>
    public async Task<bool> PutBlobAsync(FileContent blob, CancellationToken cancellation)
    {
        var digest = blob.Digest;
        using var there = await SendAsync(HttpMethod.Head, $"blobs/{digest}", null, "", cancellation);
        if (there.IsSuccessStatusCode) return false;
        using var start = await SendAsync(HttpMethod.Post, "blobs/uploads/", null, "", cancellation);
        await RequireAsync(start, "start an upload", cancellation);
        var location = new Uri(_http.BaseAddress!, start.Headers.Location!).AbsoluteUri;
        var target = $"{location}{(location.Contains('?') ? '&' : '?')}digest={Uri.EscapeDataString(digest)}";
        using var put = await SendAsync(HttpMethod.Put, target, blob, "application/octet-stream", cancellation);
        await RequireAsync(put, "upload a blob", cancellation);
        return true;
    }

    /// <summary>Pushes a packed context, without a Docker engine.</summary>
    /// <returns>No digest when another run has pushed the tag meanwhile: tags are immutable.</returns>
    public Task<PushResult> PushAsync(PackedContext packed, ImagePart part, CancellationToken cancellation) =>
        PushAsync(new(Bytes(packed.Configuration(part.Architecture, packed.Layer.Digest))), [packed.Layer], part.Tag, cancellation);

    /// <param name="layers">Tar archives, plain or with gzip.</param>
    internal async Task<PushResult> PushAsync(
        FileContent configuration, IReadOnlyList<FileContent> layers, string tag, CancellationToken cancellation)
    {
        var manifest = new JsonObject
        {
            ["schemaVersion"] = 2,
            ["mediaType"] = MediaTypes.Manifest,
            ["config"] = Descriptor(MediaTypes.Configuration, configuration),
            ["layers"] = new JsonArray(
                [.. layers.Select(layer => Descriptor(MediaTypes.Layer + (layer.StartsWith([0x1f, 0x8b]) ? "+gzip" : ""), layer))]),
        };
        var uploaded = 0;
        foreach (var layer in layers) uploaded += await PutBlobAsync(layer, cancellation) ? 1 : 0;
        await PutBlobAsync(configuration, cancellation);
        try
        {
            return new(await PutManifestAsync(tag, manifest, cancellation), uploaded, layers.Count - uploaded);
        }
        catch (StageException)
        {
            if (await DescribeAsync(tag, cancellation) is null) throw;
            return new(null, uploaded, layers.Count - uploaded);
        }
    }

    /// <returns>Its digest.</returns>
    public async Task<string> PutManifestAsync(string tag, JsonObject manifest, CancellationToken cancellation)
    {
        var bytes = Bytes(manifest);
        using var answer = await SendAsync(HttpMethod.Put, $"manifests/{tag}", new(bytes), $"{manifest["mediaType"]}", cancellation);
        await RequireAsync(answer, $"write {tag}", cancellation);
        return Digest(bytes);
    }

    public static byte[] Bytes(JsonObject document) => Encoding.UTF8.GetBytes(document.ToJsonString());

    public static string Digest(byte[] bytes) => new FileContent(bytes).Digest;

    public static JsonObject Descriptor(string mediaType, byte[] content) => Descriptor(mediaType, new FileContent(content));

    private static JsonObject Descriptor(string mediaType, FileContent content) =>
        new() { ["mediaType"] = mediaType, ["digest"] = content.Digest, ["size"] = content.Length };

    public void Dispose() => _http.Dispose();

    // Like Docker, plain HTTP for loopback only.
    private static Uri Endpoint(string repository)
    {
        var parts = repository.Split('/', 2);
        return new($"{(LoopbackPush.IsLoopback(parts[0]) ? "http" : "https")}://{parts[0]}/v2/{parts[1]}/");
    }

    private async Task<HttpResponseMessage> SendAsync(
        HttpMethod method, string address, FileContent? body, string mediaType, CancellationToken cancellation) =>
        await _pipeline.ExecuteAsync(
            async token =>
            {
                if (method != HttpMethod.Get && method != HttpMethod.Head) await Changes.NotifyAsync(Change.Prepares);

                var credentials = await login.GetAsync(token);
                using var request = new HttpRequestMessage(method, address);
                foreach (var type in MediaTypes.Manifests) request.Headers.Accept.ParseAdd(type);
                request.Headers.Authorization = new AuthenticationHeaderValue(
                    "Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{credentials.User}:{credentials.Password}")));
                if (body is not null) request.Content = new StreamContent(body.Open()) { Headers = { ContentType = new(mediaType) } };
                return await _http.SendAsync(request, token);
            },
            cancellation);

    private async Task RequireAsync(HttpResponseMessage answer, string what, CancellationToken cancellation)
    {
        if (answer.IsSuccessStatusCode) return;
        var said = await answer.Content.ReadAsStringAsync(cancellation);
        throw new StageException(
            $"The request to {what} in repository {repository} failed: {(int)answer.StatusCode} {said.Trim()}",
            $"Run {Advice.Rerun}; if it fails again, check the repository's permissions.");
    }
}
