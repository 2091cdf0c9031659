using System.Text;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Docker;
using Quorum.Base.Clients.Registry;
using Quorum.Features.Images.Registry;
using Quorum.Foundation;

namespace Quorum.Bench;

/// <summary>Measures how long Quorum and Docker take to push the same image from one Docker engine to an empty registry.</summary>
/// <param name="host">The Docker engine's address.</param>
internal sealed class Pushes(Measurements bench, string host)
{
    private const string Heading = "500 MB in 5 layers", Label = "first push", Tag = "first";
    private const string SecondEngineVariable = "QUORUM_CONTAINERD_HOST";
    private const int Layers = 5, LayerMegabytes = 100;

    private static readonly string LocalImage = $"quorum-bench/push-{Environment.ProcessId}:{Tag}";

    private readonly Shell _shell = bench.Shell.With("DOCKER_HOST", host);
    private readonly List<string> _imagesToRemove = [LocalImage];

    public static async Task RunAsync(Measurements bench)
    {
        if (await bench.Shell.WhyNotAsync("docker", "version") is not null)
        {
            bench.Add(new(Heading, Label, "s", []) { Skipped = "no Docker engine answers" });
            return;
        }
        var defaultHost = await bench.Shell.RunAsync("docker", "context", "inspect", "--format", "{{.Endpoints.docker.Host}}");
        foreach (var host in new[] { defaultHost.Trim(), Environment.GetEnvironmentVariable(SecondEngineVariable) ?? "" }.Except([""]))
            await new Pushes(bench, host).CompareAsync();
    }

    private async Task CompareAsync()
    {
        var driver = await _shell.RunAsync("docker", "info", "--format", "{{.DriverStatus}}");
        var heading = $"{Heading}, {(driver.Contains("io.containerd.snapshotter") ? "containerd" : "classic")} image store";
        try
        {
            await BuildAsync();
            var ours = await MeasureAsync(PushWithQuorumAsync);
            if (ours.Values.Count == 0) throw new StageException(ours.Error, "");

            var peer = await MeasureAsync(PushWithDockerAsync);
            bench.Add(new(heading, Label, "s", ours.Values, "`docker push`", peer.Values)
            {
                // Quorum should be no slower than docker push.
                Aim = peer.Values is [var seconds] ? seconds : null,
                Skipped = peer.Error,
            });
        }
        finally
        {
            await _shell.WhyNotAsync("docker", ["rmi", .. _imagesToRemove]);
        }
    }

    private async Task BuildAsync()
    {
        using var folder = new TempFolder();
        var files = Enumerable.Range(0, Layers).Select(layer => $"layer{layer}").ToList();
        foreach (var file in files) RandomFiles.Write(folder[file], LayerMegabytes);
        File.WriteAllLines(folder["Dockerfile"], ["FROM scratch", .. files.Select(file => $"COPY {file} /")]);
        // Use Docker's classic builder, as BuildImage does.
        await _shell.With("DOCKER_BUILDKIT", "0").RunAsync("docker", "build", "-q", "-t", LocalImage, folder.Root);
    }

    private async Task<Attempt> MeasureAsync(Func<Destination, Task> push)
    {
        await using var sandbox = new Sandbox(bench.Root);
        await sandbox.BuildAsync("LocalUp");
        using var context = sandbox.Context();
        var (repository, _) = await new EcrRepository(context.Aws.Ecr, context.Settings).EnsureAsync(default);
        var target = new Destination(repository, new(context.Aws.Ecr, context.Clock), sandbox.Root);
        await target.LogInAsync();
        _imagesToRemove.Add($"{repository}:{Tag}");
        await _shell.RunAsync("docker", "tag", LocalImage, _imagesToRemove[^1]);
        // Flush earlier writes to disk so that they do not slow down the measured push.
        await _shell.RunAsync("sync");
        return await Attempt.MeasureAsync(() => Measurements.SecondsAsync(() => push(target)));
    }

    private async Task PushWithQuorumAsync(Destination target)
    {
        using var engine = await new EngineFinder(host).DockerAsync(default);
        await new ImagePusher(engine, target.Login, SystemClock.Instance)
            .PushAsync(LocalImage, target.Repository, Tag, new SynchronousProgress<StageProgress>(_ => { }), default);
    }

    private Task PushWithDockerAsync(Destination target) =>
        _shell.RunAsync("docker", "--config", target.Folder, "push", "-q", $"{target.Repository}:{Tag}");

    private sealed record Destination(string Repository, RegistryLogin Login, string Folder)
    {
        private string LoginFile => Path.Combine(Folder, "config.json");

        public async Task LogInAsync()
        {
            var (user, password, _) = await Login.GetAsync(default);
            var entry = new JsonObject { ["auth"] = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{password}")) };
            File.WriteAllText(LoginFile, $"{new JsonObject { ["auths"] = new JsonObject { [Repository.Split('/')[0]] = entry } }}");
        }
    }
}
