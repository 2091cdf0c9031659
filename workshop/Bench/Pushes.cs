using System.Text;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Docker;
using Quorum.Base.Clients.Registry;
using Quorum.Features.Images.Registry;
using Quorum.Foundation;

namespace Quorum.Bench;

/// <summary>
/// Measures how long each tool takes to push the same image from one Docker engine to an empty registry, and then to push it again with one
/// more small layer.
/// </summary>
/// <param name="host">The Docker engine's address.</param>
internal sealed class Pushes(Measurements bench, string host)
{
    private const string Heading = "500 MB in 5 layers", SecondEngineVariable = "QUORUM_CONTAINERD_HOST";
    private const int Layers = 5, LayerMegabytes = 100;

    private static readonly string LocalRepository = $"quorum-bench/push-{Environment.ProcessId}";
    private static readonly (string Tag, string Label)[] Images = [("first", "first push"), ("next", "with one new layer")];

    private readonly Shell _shell = bench.Shell.With("DOCKER_HOST", host);
    private readonly List<string> _imagesToRemove = [.. Images.Select(image => $"{LocalRepository}:{image.Tag}")];

    public static async Task RunAsync(Measurements bench)
    {
        if (await bench.Shell.WhyNotAsync("docker", "version") is not null)
        {
            bench.Add(new(Heading, Images[0].Label, "s", []) { Skipped = "no Docker engine answers" });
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
            var quorumPushes = await MeasureAsync(PushWithQuorumAsync);
            if (quorumPushes.Find(push => push.Values.Count == 0) is { } failed) throw new StageException(failed.Error, "");
            (string, List<Attempt>)[] peers =
                [("`docker push`", await MeasureAsync(PushWithDockerAsync)), ("`skopeo copy`", await MeasureAsync(PushWithSkopeoAsync))];
            foreach (var (push, (_, label)) in Images.Index())
            {
                foreach (var (peer, peerPushes) in peers)
                    bench.Add(new(heading, label, "s", quorumPushes[push].Values, peer, peerPushes[push].Values)
                    {
                        // Quorum's first push should be no slower than docker push or skopeo copy.
                        Aim = push == 0 && peerPushes[push].Values is [var seconds] ? seconds : null,
                        Skipped = peerPushes[push].Error,
                    });
            }
        }
        finally
        {
            await _shell.WhyNotAsync("docker", ["rmi", .. _imagesToRemove]);
        }
    }

    private async Task BuildAsync()
    {
        await BuildAsync(Images[0].Tag, "scratch", Layers, LayerMegabytes);
        await BuildAsync(Images[1].Tag, $"{LocalRepository}:{Images[0].Tag}", layers: 1, megabytes: 0);
    }

    private async Task BuildAsync(string tag, string baseImage, int layers, int megabytes)
    {
        using var folder = new TempFolder();
        var files = Enumerable.Range(0, layers).Select(layer => $"{tag}{layer}").ToList();
        foreach (var file in files) RandomFiles.Write(folder[file], megabytes);
        File.WriteAllLines(folder["Dockerfile"], [$"FROM {baseImage}", .. files.Select(file => $"COPY {file} /")]);
        // Use Docker's classic builder, as BuildImage does.
        await _shell.With("DOCKER_BUILDKIT", "0").RunAsync("docker", "build", "-q", "-t", $"{LocalRepository}:{tag}", folder.Root);
    }

    private async Task<List<Attempt>> MeasureAsync(Func<Destination, string, Task> push)
    {
        await using var sandbox = new Sandbox(bench.Root, "simulated");
        await sandbox.BuildAsync("LocalUp");
        using var context = sandbox.Context();
        var (repository, _) = await new EcrRepository(context.Aws.Ecr, context.Settings).EnsureAsync(default);
        var target = new Destination(repository, new(context.Aws.Ecr, context.Clock), sandbox.Root);
        await target.LogInAsync();
        List<Attempt> pushes = [];
        foreach (var (tag, _) in Images)
        {
            _imagesToRemove.Add($"{repository}:{tag}");
            await _shell.RunAsync("docker", "tag", $"{LocalRepository}:{tag}", _imagesToRemove[^1]);
            // Flush earlier writes to disk so that they do not slow down the measured push.
            await _shell.RunAsync("sync");
            pushes.Add(await Attempt.MeasureAsync(() => Measurements.SecondsAsync(() => push(target, tag))));
        }
        return pushes;
    }

    private async Task PushWithQuorumAsync(Destination target, string tag)
    {
        using var engine = await new EngineFinder(host).DockerAsync(default);
        await new ImagePusher(engine, target.Login, SystemClock.Instance)
            .PushAsync($"{LocalRepository}:{tag}", target.Repository, tag, new SynchronousProgress<StageProgress>(_ => { }), default);
    }

    private Task PushWithDockerAsync(Destination target, string tag) =>
        _shell.RunAsync("docker", "--config", target.Folder, "push", "-q", $"{target.Repository}:{tag}");

    private Task PushWithSkopeoAsync(Destination target, string tag) => _shell.RunAsync(
        "skopeo", "--insecure-policy", "copy", "-q", "--src-daemon-host", host, "--dest-tls-verify=false", "--authfile", target.LoginFile,
        $"docker-daemon:{LocalRepository}:{tag}", $"docker://{target.Repository}:{tag}");

    private sealed record Destination(string Repository, RegistryLogin Login, string Folder)
    {
        public string LoginFile => Path.Combine(Folder, "config.json");

        public async Task LogInAsync()
        {
            var (user, password, _) = await Login.GetAsync(default);
            var entry = new JsonObject { ["auth"] = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{password}")) };
            File.WriteAllText(LoginFile, $"{new JsonObject { ["auths"] = new JsonObject { [Repository.Split('/')[0]] = entry } }}");
        }
    }
}
