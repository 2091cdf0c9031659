using System.Formats.Tar;
using System.Text.Json;
using Docker.DotNet;
using Docker.DotNet.Models;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Oci;

namespace Quorum.LocalCloud.Containers;

/// <summary>
/// Loads a task's image into the Docker engine. Images from the embedded registry are sent through the engine's socket, because an engine
/// in a virtual machine cannot reach that registry.
/// </summary>
internal sealed class ImageLoader(World world, IDockerClient engine)
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(10);

    /// <summary>Allows one pull at a time, because slots start in parallel and use the same image.</summary>
    private readonly SemaphoreSlim _loadLock = new(1);

    /// <returns>The image's name in the Docker engine.</returns>
    /// <exception cref="ContainerException">The engine cannot pull or load the image.</exception>
    public async Task<string> PullAsync(string image, CancellationToken cancellation)
    {
        await _loadLock.WaitAsync(cancellation);
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        timeout.CancelAfter(TimeLimit);
        try
        {
            if (await HasImageAsync(image, timeout.Token)) return image;
            var errors = new ErrorRecorder();
            var files = world.Do(() => world.Get<RegistryImages>().FilesOf(image));
            var name = files is null ? image : $"quorum.local/task:{Path.GetFileName(files[0])}";
            if (files is null) await engine.Images.CreateImageAsync(new() { FromImage = image }, null, errors, timeout.Token);
            else if (!await HasImageAsync(name, timeout.Token)) await LoadAsync(name, files, errors, timeout.Token);
            return errors.Last is { } error ? throw new ContainerException($"CannotPullContainerError: {image}: {error}") : name;
        }
        catch (Exception failure) when (failure is DockerApiException or OciException)
        {
            throw new ContainerException($"CannotPullContainerError: {image}: {failure.Message}");
        }
        finally
        {
            _loadLock.Release();
        }
    }

    private async Task<bool> HasImageAsync(string image, CancellationToken cancellation)
    {
        try
        {
            await engine.Images.InspectImageAsync(image, cancellation);
            return true;
        }
        catch (DockerImageNotFoundException)
        {
            return false;
        }
    }

    /// <summary>Sends an archive in the format of <c>docker save</c>.</summary>
    private async Task LoadAsync(string name, IReadOnlyList<string> files, ErrorRecorder errors, CancellationToken cancellation)
    {
        await using var archive = new FileStream(
            Path.Combine(world.Folder, "image.tar"),
            new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.ReadWrite, Options = FileOptions.DeleteOnClose });
        await using (var writer = new TarWriter(archive, leaveOpen: true))
        {
            foreach (var file in files.Distinct()) await writer.WriteEntryAsync(file, Path.GetFileName(file), cancellation);
            var image = new
            {
                Config = Path.GetFileName(files[0]),
                RepoTags = new[] { name },
                Layers = files.Skip(1).Select(Path.GetFileName),
            };
            using var manifest = new MemoryStream(JsonSerializer.SerializeToUtf8Bytes(new[] { image }));
            var entry = new PaxTarEntry(TarEntryType.RegularFile, "manifest.json") { DataStream = manifest };
            await writer.WriteEntryAsync(entry, cancellation);
        }
        archive.Position = 0;
        await engine.Images.LoadImageAsync(new() { Quiet = true }, archive, errors, cancellation);
    }

    private sealed class ErrorRecorder : IProgress<JSONMessage>
    {
        public string? Last { get; private set; }

        public void Report(JSONMessage value) => Last = value.Error?.Message ?? Last;
    }
}
