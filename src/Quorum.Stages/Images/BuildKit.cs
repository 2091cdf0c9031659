using System.ComponentModel;
using System.Diagnostics;
using System.IO.Compression;
using Docker.DotNet.Models;
using Quorum.Foundation;

namespace Quorum.Images;

/// <summary>
/// Builds for another processor on an engine with the containerd image store. There the classic builder fails, or takes the base's layers
/// for the engine's own processor (moby#47823). BuildKit talks gRPC with its client, so this runs the docker command.
/// </summary>
internal sealed class BuildKit(string dockerCommand)
{
    private const int NotInstalled = 127;

    public static async Task<bool> IsNeededAsync(DockerEngine engine, string platform, CancellationToken cancellation) =>
        platform != $"linux/{(await engine.Client.System.GetVersionAsync(cancellation)).Arch}"
        && ((await engine.Client.System.GetSystemInfoAsync(cancellation)).DriverStatus ?? [])
            .Any(fact => fact is ["driver-type", "io.containerd.snapshotter.v1"]);

    /// <param name="sink">Gets the output and a failure as the engine's API would send them.</param>
    /// <exception cref="StageException">There is no buildx, or the base image is for another processor.</exception>
    public async Task BuildAsync(
        ImageBuildParameters build, BuildContext context, IProgress<JSONMessage> sink, CancellationToken cancellation)
    {
        if ((await RunAsync(["buildx", "version"], cancellation)).ExitCode != 0)
            throw new StageException(
                $"With the containerd image store, this engine can build {build.Platform} only with docker buildx, which is not installed.",
                $"Install Docker's buildx plugin (check with: docker buildx version), or build on a {build.Platform} machine.");
        if (context.Dockerfile.AsSpan().IndexOf("BASE_IMAGE"u8) >= 0)
            await RequirePlatformAsync(build.BuildArgs!["BASE_IMAGE"], build.Platform!, cancellation);

        string[] arguments =
        [
            // Provenance would wrap the image in an index, which ECR does not scan.
            "build", "--load", "--provenance=false", "--progress=plain", $"--platform={build.Platform}",
            .. build.Tags!.Select(tag => $"--tag={tag}"),
            .. build.BuildArgs!.Select(argument => $"--build-arg={argument.Key}={argument.Value}"),
            .. build.Labels!.Select(label => $"--label={label.Key}={label.Value}"),
            "-",
        ];
        string? error = null;
        await using var archive = context.OpenTar();
        var (exitCode, _) = await RunAsync(arguments, cancellation, archive, line =>
        {
            if (line.StartsWith("ERROR: ", StringComparison.Ordinal)) error = line;
            else sink.Report(new() { Stream = $"{line}\n" });
        });
        if (exitCode != 0) sink.Report(new() { Error = new() { Message = error ?? $"docker build ended with exit code {exitCode}" } });
    }

    // BuildKit accepts a base that exists for one platform only, whichever that is, and labels the result as it was asked to.
    // An index has no architecture of its own. If the registry cannot be read, the build says why.
    private async Task RequirePlatformAsync(string image, string platform, CancellationToken cancellation)
    {
        var (exitCode, architecture) = await RunAsync(
            ["buildx", "imagetools", "inspect", "--format={{with .Image.Architecture}}{{.}}{{end}}", image], cancellation);
        if (exitCode == 0 && architecture.Length > 0 && platform != $"linux/{architecture}")
            throw new StageException(
                $"The base image {image} exists only for linux/{architecture}, not for {platform}.",
                "Give a BaseImage that has this platform, or change ImagePlatform.");
    }

    private async Task<(int ExitCode, string Output)> RunAsync(
        string[] arguments, CancellationToken cancellation, Stream? archive = null, Action<string>? log = null)
    {
        using var process = new Process();
        process.StartInfo = new(dockerCommand, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            // The engine's own BuildKit, whichever builder the user prefers.
            Environment = { ["DOCKER_BUILDKIT"] = "1", ["BUILDX_BUILDER"] = null },
        };
        try
        {
            process.Start();
        }
        catch (Win32Exception)
        {
            return (NotInstalled, "");
        }

        try
        {
            var sent = archive is null ? Task.CompletedTask : SendAsync(archive, process.StandardInput.BaseStream, cancellation);
            var output = process.StandardOutput.ReadToEndAsync(cancellation);
            while (await process.StandardError.ReadLineAsync(cancellation) is { } line) log?.Invoke(line);
            await Task.WhenAll(sent, process.WaitForExitAsync(cancellation));
            return (process.ExitCode, (await output).Trim());
        }
        finally
        {
            if (!process.HasExited) process.Kill(entireProcessTree: true);
        }
    }

    // Compressed, because buildx takes some plain archives for a Dockerfile.
    private static async Task SendAsync(Stream archive, Stream input, CancellationToken cancellation)
    {
        try
        {
            await using var compressed = new GZipStream(input, CompressionLevel.Fastest);
            await archive.CopyToAsync(compressed, cancellation);
        }
        catch (IOException)
        {
            // It ended without reading everything; its output says why.
        }
    }
}
