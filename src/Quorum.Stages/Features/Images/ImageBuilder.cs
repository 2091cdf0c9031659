using System.Text;
using Docker.DotNet.Models;
using Quorum.Base.Clients.Docker;
using Quorum.Features.Images.Content;
using Quorum.Features.Images.Dockerfiles;
using Quorum.Foundation;

namespace Quorum.Features.Images;

/// <summary>Builds on the engine's classic builder through its API, and with <see cref="BuildKit"/> what that one cannot.</summary>
/// <param name="dockerCommand">Starts BuildKit.</param>
internal sealed class ImageBuilder(DockerEngine engine, BuildContext context, string dockerCommand = "docker")
{
    /// <summary>Installing packages is silent for a few minutes at most.</summary>
    private static readonly TimeSpan SilenceLimit = TimeSpan.FromMinutes(20);

    private readonly Dockerfile _dockerfile = new(Encoding.UTF8.GetString(context.Dockerfile));

    /// <summary>Reads a variable of this process.</summary>
    internal Func<string, string?> Variable { get; init; } = RunEnvironment.Get;

    /// <param name="arguments">Build arguments.</param>
    /// <exception cref="StageException">The build failed; the message names the step and shows its last lines.</exception>
    /// <exception cref="OperationCanceledException">The caller cancelled; the engine stops the step and removes its container.</exception>
    public async Task<IReadOnlyList<BuildStep>> BuildAsync(
        ImagePart part, IReadOnlyDictionary<string, string> arguments, IReadOnlyDictionary<string, string> labels,
        IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var parameters = new ImageBuildParameters
        {
            Dockerfile = BuildContext.DockerfileName,
            Tags = [part.Name],
            BuildArgs = arguments.ToDictionary(),
            Labels = labels.ToDictionary(),
            Platform = part.Platform,
            Remove = true,
            ForceRemove = true,
        };
        var sent = await WithProxyAsync(parameters.BuildArgs, cancellation);
        var steps = await OnceAsync(sent, parameters, progress, cancellation);
        if (await ArchitectureAsync() == part.Architecture) return steps;
        // The classic builder's cache ignores the platform: when both start from the same image, the second would get the steps of the
        // first.
        parameters.NoCache = true;
        steps = await OnceAsync(sent, parameters, progress, cancellation);
        var built = await ArchitectureAsync();
        return built == part.Architecture
            ? steps
            : throw new StageException(
                $"The {engine.Name} was asked for {part.Platform} and built {built}. Either the base image lacks the requested "
                    + "platform, or the engine ignores the platform.",
                "Set BaseImage to an image that supports the platform, or build on a machine of that platform.");

        async Task<string> ArchitectureAsync() => (await engine.Client.Images.InspectImageAsync(part.Name, cancellation)).Architecture;
    }

    /// <summary>Adds the proxy to the arguments, and returns the context whose steps can read them.</summary>
    private async Task<BuildContext> WithProxyAsync(
        IDictionary<string, string> arguments, CancellationToken cancellation)
    {
        if (!_dockerfile.Instructions.Exists(step => step.Is("RUN"))) return context;

        var proxy = await BuildProxy.FindAsync(engine.Client, Variable, cancellation);
        if (proxy is null) return context;

        foreach (var (name, value) in proxy.Arguments) arguments.TryAdd(name, value);
        return context.WithDockerfile(_dockerfile.WithFirstSteps([$"ARG {BuildProxy.JavaVariable}"]));
    }

    /// <summary>The engine gets the logins of the registries that this build names, and no others.</summary>
    private async Task<List<AuthConfig>> LoginsAsync(IDictionary<string, string> arguments, CancellationToken cancellation)
    {
        var images = _dockerfile.Instructions.Select(step => step.Image).OfType<string>().Where(image => !image.Contains('$'));
        if (arguments.TryGetValue("BASE_IMAGE", out var baseImage)) images = images.Append(baseImage);

        var logins = new List<AuthConfig>();
        foreach (var host in images.Select(PublicRegistry.HostOf).Distinct())
        {
            var login = await new DockerLogins(Variable).FindAsync(host, cancellation);
            if (login is not null) logins.Add(login.ForEngine);
        }

        return [.. logins.DistinctBy(login => login.ServerAddress)];
    }

    private async Task<IReadOnlyList<BuildStep>> OnceAsync(
        BuildContext sent,
        ImageBuildParameters parameters,
        IProgress<StageProgress> progress,
        CancellationToken cancellation)
    {
        var messages = new BuildMessages(progress);
        var failure = await messages.ReadAsync(
            SilenceLimit,
            async (sink, limit) =>
            {
                if (await BuildKit.IsNeededAsync(engine, parameters.Platform!, limit))
                {
                    await new BuildKit(dockerCommand).BuildAsync(parameters, sent, sink, limit);
                    return;
                }

                var logins = await LoginsAsync(parameters.BuildArgs!, limit);
                await using var archive = sent.OpenTar();
                await engine.Client.Images.BuildImageFromDockerfileAsync(
                    parameters, archive, logins, new Dictionary<string, string>(), sink, limit);
            },
            cancellation);
        messages.Finish(engine.Name, failure);
        return messages.Steps;
    }
}
