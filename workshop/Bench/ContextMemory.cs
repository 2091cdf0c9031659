namespace Quorum.Bench;

/// <summary>
/// Measures the peak memory of Quorum and of the Docker CLI while they send a large build context. The Docker engine's memory is not
/// counted.
/// </summary>
internal static class ContextMemory
{
    private const string Heading = "Peak memory for 200 MB of files", WithEngineLabel = "with an engine";
    private const int Megabytes = 200, TargetMegabytes = 200;

    public static async Task RunAsync(Measurements bench)
    {
        await using (var simulated = new Sandbox(bench.Root, "simulated"))
        {
            var peakWithoutEngine = await PeakAsync(simulated, "BuildImage", "PushToEcr");
            bench.Add(new(Heading, "without an engine", "MB", [peakWithoutEngine]) { Aim = TargetMegabytes });
        }

        var (image, skipReason) = await BaseImage.FindAsync(bench.Shell);
        if (image is null)
        {
            bench.Add(new(Heading, WithEngineLabel, "MB", []) { Aim = TargetMegabytes, Skipped = skipReason });
            return;
        }
        var repository = $"quorum-bench/context-{Environment.ProcessId}";
        await using var sandbox = new Sandbox(bench.Root, "containers", [.. image.Options, "--repository-name", repository]);
        try
        {
            var quorumPeak = await PeakAsync(sandbox, "BuildImage");
            var context = await sandbox.CopyContextAsync();
            var docker = await Attempt.MeasureAsync(() => sandbox.Shell.PeakMegabytesAsync(
                "docker", "build", "-q", "-t", repository, "--build-arg", $"BASE_IMAGE={image.Name}",
                "--build-arg", $"ELASTICSEARCH_VERSION={image.Version}", context));
            bench.Add(new(Heading, WithEngineLabel, "MB", [quorumPeak], "`docker build`", docker.Values)
            {
                Aim = TargetMegabytes,
                Skipped = docker.Error
            });
        }
        finally
        {
            var images = await bench.Shell.RunAsync("docker", "images", "--format", "{{.Repository}}:{{.Tag}}", repository);
            await bench.Shell.WhyNotAsync("docker", ["rmi", .. images.Split('\n', StringSplitOptions.RemoveEmptyEntries)]);
        }
    }

    private static Task<double> PeakAsync(Sandbox sandbox, params string[] targets)
    {
        RandomFiles.Write(Path.Combine(sandbox.ConfigFolder, "model.bin"), Megabytes);
        return sandbox.PeakMegabytesAsync(targets);
    }
}
