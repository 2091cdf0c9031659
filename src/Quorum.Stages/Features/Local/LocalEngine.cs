using System.Text.Json;
using System.Text.Json.Nodes;
using Docker.DotNet;
using Docker.DotNet.Models;
using Quorum.Base.Clients.Docker;
using Quorum.Base.Running;
using Quorum.Base.Running.Display;
using Quorum.Foundation;

namespace Quorum.Features.Local;

/// <summary>The result of an image pull.</summary>
/// <param name="Message">One line with the pulled image and its size, or with the reason for the failure.</param>
internal sealed record PullResult(bool Succeeded, string Message)
{
    public static PullResult Failed(string image, string why) =>
        new(false, $"{image} could not be pulled: {LiveProgress.SingleLine(why)}");
}

/// <summary>The Docker engine that would run the local cluster: its memory and its images.</summary>
internal sealed class LocalEngine(DockerEngine engine, int memoryMiB) : IDisposable
{
    /// <summary>A pull fails after this long without progress. A working pull reports progress many times a second.</summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(3);

    /// <summary>The Docker engine's memory, or 0 if the engine does not report it.</summary>
    public int MemoryMiB => memoryMiB;

    /// <returns>Null when no Docker engine responds. The embedded AWS detects and reports this itself.</returns>
    public static async Task<LocalEngine?> FindAsync(CancellationToken cancellation)
    {
        DockerEngine? engine = null;
        try
        {
            engine = await new EngineFinder().DockerAsync(cancellation);
            var info = await QueryAsync(engine.Client.System.GetSystemInfoAsync, cancellation);
            return new(engine, (int)(info.MemTotal >> 20));
        }
        catch (StageException)
        {
            engine?.Dispose();
            return null;
        }
    }

    /// <returns>Null when the Docker engine has none of the images.</returns>
    public async Task<string?> FirstExistingImageAsync(IEnumerable<string> images, CancellationToken cancellation)
    {
        foreach (var image in images)
            if (await InspectAsync(image, cancellation) is not null) return image;

        return null;
    }

    public async Task<bool> HasImageWithPrefixAsync(string prefix, CancellationToken cancellation)
    {
        var images = await QueryAsync(timeout => engine.Client.Images.ListImagesAsync(new(), timeout), cancellation);
        var names = images.SelectMany(image => image.RepoTags ?? []);
        return names.Any(name => name.StartsWith(prefix, StringComparison.Ordinal));
    }

    /// <summary>Pulls the image for the Docker engine's own CPU architecture.</summary>
    /// <param name="image">Repository and tag.</param>
    /// <param name="digest">
    /// The digest that the tag is pinned to. The build uses this digest, even if the tag now points to another image.
    /// </param>
    public async Task<PullResult> PullAsync(
        string image, string? digest, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var colon = image.LastIndexOf(':');
        var repository = image[..colon];
        var tag = image[(colon + 1)..];
        var messages = new PullMessages(image, progress);

        progress.Report(new(image, "contacting the registry"));
        var failure = await messages.ReadAsync(IdleTimeout, PullAndTagAsync, cancellation);
        if (messages.Error is not null) return PullResult.Failed(image, messages.Error);
        if (failure is not null) return PullResult.Failed(image, MessageOf(failure));

        var pulled = await InspectAsync(image, cancellation);
        if (pulled is null)
            return PullResult.Failed(image, "the Docker engine reported no error, but does not have the image after the pull");

        // Use the image's size if the pull reported no downloaded bytes. This happens with Podman, and when all layers are cached.
        var bytes = messages.Bytes > 0 ? messages.Bytes : pulled.Size;
        return new(true, $"pulled {image} ({PullMessages.Megabytes(bytes)} MB)");

        async Task PullAndTagAsync(IProgress<JSONMessage> sink, CancellationToken timeout)
        {
            var source = new ImagesCreateParameters { FromImage = repository, Tag = digest ?? tag };
            var login = await DockerLogins.OfThisProcess.FindAsync(PublicRegistry.HostOf(image), timeout);
            await engine.Client.Images.CreateImageAsync(source, login?.ForEngine, sink, timeout);
            if (digest is null || messages.Error is not null) return;

            var name = new ImageTagParameters { RepositoryName = repository, Tag = tag };
            await engine.Client.Images.TagImageAsync($"{repository}@{digest}", name, timeout);
        }
    }

    public void Dispose() => engine.Dispose();

    private Task<ImageInspectResponse?> InspectAsync(string image, CancellationToken cancellation)
    {
        return QueryAsync(InspectOrNullAsync, cancellation);

        async Task<ImageInspectResponse?> InspectOrNullAsync(CancellationToken timeout)
        {
            try
            {
                return await engine.Client.Images.InspectImageAsync(image, timeout);
            }
            catch (DockerImageNotFoundException)
            {
                return null;
            }
        }
    }

    /// <exception cref="StageException">The Docker engine returns an error, is unreachable, or times out.</exception>
    private static async Task<T> QueryAsync<T>(Func<CancellationToken, Task<T>> request, CancellationToken cancellation)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        timeout.CancelAfter(DockerEndpoint.ResponseTimeout);
        try
        {
            return await request(timeout.Token);
        }
        catch (Exception error)
            when (error is DockerApiException or HttpRequestException or IOException or OperationCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();

            var why = error is OperationCanceledException
                ? $"no response for {DockerEndpoint.ResponseTimeout.TotalSeconds:0} s"
                : MessageOf(error);
            throw new StageException(
                $"A request to the Docker engine failed: {why}", $"restart the Docker engine, then run {Advice.Rerun}", error);
        }
    }

    private static string MessageOf(Exception failure)
    {
        var body = (failure as DockerApiException)?.ResponseBody;
        if (string.IsNullOrEmpty(body)) return failure.Message;

        var response = RecordStore.Parse<JsonObject>(body, JsonSerializerOptions.Default);
        return response?["message"]?.ToString() ?? body;
    }
}
