using System.Formats.Tar;
using System.Net;
using System.Text.Json.Nodes;
using Docker.DotNet;
using Quorum.Foundation;
using Quorum.Images;

namespace Quorum.Registry;

/// <summary>
/// Pushes for an engine that cannot reach the embedded registry, because its 127.0.0.1 is not ours: Docker Desktop, colima, rootless
/// Docker. The image is read over the engine's socket, as by <c>docker save</c>, and uploaded from here.
/// </summary>
internal static class SavedImage
{
    private const string SocketTable = "/proc/net/unix", ListeningFlag = " 00010000 ";
    private static readonly TimeSpan LayerLimit = TimeSpan.FromMinutes(10);

    /// <summary>In doubt it is: this way works with every engine. The engine's own push is preferred, because AWS gets that one.</summary>
    /// <param name="repository">Its address, without scheme.</param>
    public static async Task<bool> IsNeededAsync(DockerEngine engine, string repository, CancellationToken cancellation)
    {
        if (!LoopbackPush.IsLoopback(repository.Split('/')[0])) return false;
        if (engine.Client.Options.Endpoint is not { Scheme: "unix", LocalPath: var socket } || !File.Exists(SocketTable)) return true;
        // The table lists only what listens in our own network. The name tells an engine from a program that forwards to one.
        string[] names = [$" {socket}", $" {socket.Replace("/var/run/", "/run/", StringComparison.Ordinal)}"];
        var listening = File.ReadLines(SocketTable).Where(line => line.Contains(ListeningFlag, StringComparison.Ordinal));
        return !listening.Any(line => names.Any(name => line.EndsWith(name, StringComparison.Ordinal)))
            || (await engine.Client.System.GetSystemInfoAsync(cancellation)).Name != Dns.GetHostName();
    }

    /// <exception cref="StageException">The engine does not hand the image out, or the registry does not take it.</exception>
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
            // The client's own stream takes a read of no bytes for its end.
            await using var archive = new BufferedStream(await engine.Client.Images.SaveImageAsync(part.Name, cancellation));
            var files = await UnpackAsync(archive, folder.FullName, cancellation);
            var image = JsonNode.Parse(await File.ReadAllBytesAsync(files["manifest.json"], cancellation))![0]!;
            List<FileContent> layers = [.. image["Layers"]!.AsArray().Select(layer => Content($"{layer}"))];
            progress.Report(new("push", "uploading", Detail: Words.Count(layers.Count, "layer")));
            using var registry = new OciRegistry(repository, login) { Limit = LayerLimit };
            return await registry.PushAsync(Content($"{image["Config"]}"), layers, part.Tag, cancellation);

            FileContent Content(string name) => new(() => File.OpenRead(files[name]));
        }
        catch (Exception error) when (error is DockerApiException or IOException or InvalidDataException or KeyNotFoundException)
        {
            throw new StageException(
                $"{part.Name} could not be read from the {engine.Name}: {error.Message}", Advice.To("BuildImage PushToEcr"), error);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <returns>Name in the archive → file.</returns>
    private static async Task<Dictionary<string, string>> UnpackAsync(Stream archive, string folder, CancellationToken cancellation)
    {
        var files = new Dictionary<string, string>(StringComparer.Ordinal);
        var links = new Dictionary<string, string>(StringComparer.Ordinal);
        await using var reader = new TarReader(archive, leaveOpen: true);
        while (await reader.GetNextEntryAsync(copyData: false, cancellation) is { } entry)
        {
            // Older engines link a layer that occurs twice.
            if (entry.EntryType == TarEntryType.SymbolicLink) links[entry.Name] = entry.LinkName.TrimStart('.', '/');
            if (entry.DataStream is null) continue;
            await using var file = File.Create(files[entry.Name] = Path.Combine(folder, Path.GetRandomFileName()));
            await entry.DataStream.CopyToAsync(file, cancellation);
        }
        foreach (var (name, target) in links)
            if (files.TryGetValue(target, out var file)) files[name] = file;
        return files;
    }
}
