using System.Formats.Tar;
using System.Net;
using System.Text.Json.Nodes;
using Docker.DotNet;
using Quorum.Base.Clients.Docker;
using Quorum.Base.Clients.Registry;
using Quorum.Features.Images.Content;
using Quorum.Foundation;

namespace Quorum.Features.Images.Registry;

/// <summary>
/// Pushes an image when the Docker engine cannot reach the embedded registry on this machine's 127.0.0.1, as with Docker Desktop, colima or
/// rootless Docker. The image is exported over the engine's socket, as <c>docker save</c> does, and uploaded from this process.
/// </summary>
internal static class SavedImage
{
    private const string SocketTable = "/proc/net/unix";
    private const string ListeningFlag = " 00010000 ";

    private static readonly TimeSpan LayerUploadTimeout = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Returns true if Quorum must upload the image itself instead of asking Docker to push it. This is the case when the registry is on
    /// this machine's 127.0.0.1 but Docker may run elsewhere, for example in Docker Desktop's virtual machine.
    /// </summary>
    /// <param name="repository">The repository's address, without a scheme.</param>
    public static async Task<bool> IsNeededAsync(DockerEngine engine, string repository, CancellationToken cancellation)
    {
        var registry = repository.Split('/')[0];
        if (!LoopbackPush.IsLoopback(registry)) return false;

        var endpoint = engine.Client.Options.Endpoint;
        if (endpoint is not { Scheme: "unix" } || !SharesNetworkNamespace(endpoint.LocalPath)) return true;

        // If the Docker engine's host name differs from this machine's, the local socket forwards to an engine that runs elsewhere.
        var system = await engine.Client.System.GetSystemInfoAsync(cancellation);
        return system.Name != Dns.GetHostName();
    }

    /// <exception cref="StageException">The engine does not export the image, or the registry refuses it.</exception>
    public static async Task<PushResult> PushAsync(
        DockerEngine engine,
        ImagePart part,
        string repository,
        RegistryLogin login,
        IProgress<StageProgress> progress,
        CancellationToken cancellation)
    {
        var folder = Directory.CreateTempSubdirectory("quorum-image-");
        try
        {
            progress.Report(new("push", "reading the image", Detail: "over the engine's socket"));

            // Buffer the stream, because the Docker client's stream mistakes a zero-length read for the end of the data.
            var saved = await engine.Client.Images.SaveImageAsync(part.Name, cancellation);
            await using var archive = new BufferedStream(saved);
            var files = await UnpackAsync(archive, folder.FullName, cancellation);

            var manifest = File.ReadAllBytes(files["manifest.json"]);
            var image = JsonNode.Parse(manifest)![0]!;
            List<FileContent> layers = [.. image["Layers"]!.AsArray().Select(layer => Content($"{layer}"))];

            progress.Report(new("push", "uploading", Detail: Words.Count(layers.Count, "layer")));
            using var registry = new OciRegistry(repository, login) { Limit = LayerUploadTimeout };
            return await registry.PushAsync(Content($"{image["Config"]}"), layers, part.Tag, cancellation);

            FileContent Content(string name) => new(() => File.OpenRead(files[name]));
        }
        catch (Exception error)
            when (error is DockerApiException or IOException or InvalidDataException or KeyNotFoundException)
        {
            var message = $"{part.Name} could not be read from the {engine.Name}: {error.Message}";
            throw new StageException(message, Advice.To("BuildImage PushToEcr"), error);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    // Checks whether the Docker engine shares this process's network namespace. If so, /proc/net/unix lists the engine's socket.
    private static bool SharesNetworkNamespace(string socket)
    {
        if (!File.Exists(SocketTable)) return false;

        string[] names = [$" {socket}", $" {socket.Replace("/var/run/", "/run/", StringComparison.Ordinal)}"];
        var listening = File.ReadLines(SocketTable)
            .Where(line => line.Contains(ListeningFlag, StringComparison.Ordinal));
        return listening.Any(line => names.Any(name => line.EndsWith(name, StringComparison.Ordinal)));
    }

    /// <returns>The path of the unpacked file for each name in the archive.</returns>
    private static async Task<Dictionary<string, string>> UnpackAsync(
        Stream archive, string folder, CancellationToken cancellation)
    {
        var files = new Dictionary<string, string>(StringComparer.Ordinal);
        var links = new Dictionary<string, string>(StringComparer.Ordinal);
        await using var reader = new TarReader(archive, leaveOpen: true);
        while (await reader.GetNextEntryAsync(copyData: false, cancellation) is { } entry)
        {
            // Older Docker engines store a duplicate layer as a symbolic link.
            if (entry.EntryType == TarEntryType.SymbolicLink) links[entry.Name] = entry.LinkName.TrimStart('.', '/');
            if (entry.DataStream is null) continue;

            var path = Path.Combine(folder, Path.GetRandomFileName());
            files[entry.Name] = path;
            await using var file = File.Create(path);
            await entry.DataStream.CopyToAsync(file, cancellation);
        }

        foreach (var (name, target) in links)
        {
            if (files.TryGetValue(target, out var path)) files[name] = path;
        }

        return files;
    }
}
