using System.ComponentModel;
using System.IO.Compression;
using CliWrap;
using CliWrap.Buffered;
using Docker.DotNet.Models;
using Quorum.Base.Clients.Docker;
using Quorum.Features.Images.Content;
using Quorum.Foundation;

namespace Quorum.Features.Images;

/// <summary>
/// Builds an image for another CPU architecture with BuildKit. Docker's classic builder cannot do this correctly if the engine uses the
/// containerd image store. This class runs the Docker CLI, because calling BuildKit directly would require a gRPC client.
/// </summary>
internal sealed class BuildKit(string dockerCommand)
{
    private const int NotInstalledExitCode = 127;

    public static async Task<bool> IsNeededAsync(DockerEngine engine, string platform, CancellationToken cancellation)
    {
        var version = await engine.Client.System.GetVersionAsync(cancellation);
        if (platform == $"linux/{version.Arch}") return false;

        var system = await engine.Client.System.GetSystemInfoAsync(cancellation);
        var driverStatus = system.DriverStatus ?? [];
        return driverStatus.Any(fact => fact is ["driver-type", "io.containerd.snapshotter.v1"]);
    }

    /// <param name="sink">Receives the output and any error, in the format of the Docker Engine API.</param>
    /// <exception cref="StageException">Docker buildx is not installed, or the base image has the wrong architecture.</exception>
    public async Task BuildAsync(
        ImageBuildParameters build, BuildContext context, IProgress<JSONMessage> sink, CancellationToken cancellation)
    {
        await RequireBuildxAsync(build.Platform, cancellation);

        var usesBaseImage = context.Dockerfile.AsSpan().IndexOf("BASE_IMAGE"u8) >= 0;
        if (usesBaseImage) await RequirePlatformAsync(build.BuildArgs!["BASE_IMAGE"], build.Platform!, cancellation);

        var arguments = BuildArguments(build);
        string? error = null;
        await using var archive = context.OpenTar();
        var (exitCode, _) = await RunAsync(arguments, cancellation, archive, line =>
        {
            if (line.StartsWith("ERROR: ", StringComparison.Ordinal)) error = line;
            else sink.Report(new() { Stream = $"{line}\n" });
        });
        if (exitCode == 0) return;

        var message = error ?? $"docker build failed with exit code {exitCode}";
        sink.Report(new() { Error = new() { Message = message } });
    }

    private static string[] BuildArguments(ImageBuildParameters build) =>
    [
        // Disable provenance attestations. They would wrap the image in an OCI image index, which ECR does not scan.
        "build", "--load", "--provenance=false", "--progress=plain", $"--platform={build.Platform}",
        .. build.Tags!.Select(tag => $"--tag={tag}"),
        .. build.BuildArgs!.Select(BuildArgument),
        .. build.Labels!.Select(label => $"--label={label.Key}={label.Value}"),
        "-",
    ];

    // If a proxy URL contains credentials, pass only the argument's name, because any process can read a command line. The Docker CLI then
    // looks up the value itself.
    private static string BuildArgument(KeyValuePair<string, string> argument)
    {
        var isProxy = argument.Key.EndsWith("_proxy", StringComparison.OrdinalIgnoreCase);
        var hasLogin = isProxy && argument.Value.Contains('@');
        return hasLogin ? $"--build-arg={argument.Key}" : $"--build-arg={argument.Key}={argument.Value}";
    }

    private async Task RequireBuildxAsync(string? platform, CancellationToken cancellation)
    {
        var (exitCode, _) = await RunAsync(["buildx", "version"], cancellation);
        if (exitCode == 0) return;

        throw new StageException(
            $"This Docker engine uses the containerd image store, so it can build {platform} only with docker buildx, "
                + "which is not installed.",
            $"Install Docker's buildx plugin (check with: {ShellCommand.Of("docker buildx version")}), or build on a {platform} machine.");
    }

    // Check the platform of a single-platform base image here. BuildKit would accept the wrong platform and mislabel the result.
    private async Task RequirePlatformAsync(string image, string platform, CancellationToken cancellation)
    {
        const string format = "--format={{with .Image.Architecture}}{{.}}{{end}}";
        var (exitCode, architecture) = await RunAsync(["buildx", "imagetools", "inspect", format, image], cancellation);

        // Skip the platform check for a multi-platform image. Also skip it if the registry is unreadable: the build reports that error.
        if (exitCode != 0 || architecture.Length == 0) return;
        if (platform == $"linux/{architecture}") return;

        throw new StageException(
            $"The base image {image} exists only for linux/{architecture}, not for {platform}.",
            "Set BaseImage to an image that supports this platform, or change ImagePlatform.");
    }

    private async Task<(int ExitCode, string Output)> RunAsync(
        string[] arguments, CancellationToken cancellation, Stream? archive = null, Action<string>? log = null)
    {
        var command = Cli.Wrap(dockerCommand)
            .WithArguments(arguments)
            // These variables select the Docker engine's built-in BuildKit, regardless of the user's default builder.
            .WithEnvironmentVariables(variables => variables.Set("DOCKER_BUILDKIT", "1").Set("BUILDX_BUILDER", null))
            .WithStandardInputPipe(archive is null ? PipeSource.Null : Compressed(archive))
            .WithStandardErrorPipe(log is null ? PipeTarget.Null : PipeTarget.ToDelegate(log))
            .WithValidation(CommandResultValidation.None);
        try
        {
            var result = await command.ExecuteBufferedAsync(cancellation);
            return (result.ExitCode, result.StandardOutput.Trim());
        }
        catch (Win32Exception)
        {
            return (NotInstalledExitCode, "");
        }
    }

    // The archive is compressed, because buildx mistakes some uncompressed archives for a Dockerfile.
    private static PipeSource Compressed(Stream archive) => PipeSource.Create(async (input, cancellation) =>
    {
        await using var compressed = new GZipStream(input, CompressionLevel.Fastest, leaveOpen: true);
        await archive.CopyToAsync(compressed, cancellation);
    });
}
