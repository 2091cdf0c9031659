using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Features.Local;

/// <summary>The result of preparing the Docker engine for real nodes.</summary>
internal sealed record PreparedEngine
{
    /// <summary>Why a new cluster must use simulated nodes; null when nothing is known to prevent real nodes.</summary>
    public string? WhySimulated { get; init; }

    /// <summary>A short message for each image that was pulled. In a dry run, it covers the images that would be pulled.</summary>
    public IReadOnlyList<string> PullMessages { get; init; } = [];

    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Advice on how to get real nodes. It is shown if the nodes turn out to be simulated.</summary>
    public Remedy StepsToRealNodes { get; init; } = Remedy.None;

    /// <summary>Kibana's base image, or null if the Docker engine does not have it.</summary>
    public string? KibanaImage { get; init; }
}

/// <summary>Checks that the Docker engine has enough memory for the cluster, and then pulls the missing base images.</summary>
/// <param name="isDryRun">A dry run pulls nothing.</param>
internal sealed class EnginePreparation(
    QuorumSettings settings, LocalEngine engine, IProgress<StageProgress> progress, bool isDryRun)
{
    private readonly BaseImageProvider _images = new(settings, engine);

    /// <param name="runtime">The cluster's current or requested runtime, or <c>auto</c> if none has been chosen yet.</param>
    /// <exception cref="StageException">The nodes must be real, and their image cannot be pulled.</exception>
    public async Task<PreparedEngine> RunAsync(string runtime, CancellationToken cancellation)
    {
        var hasKibana = await GetsRealKibanaAsync(cancellation);
        var requirement = new MemoryRequirement(settings.Infra.Slots.Count, hasKibana);
        var isTooSmall = engine.MemoryMiB > 0 && engine.MemoryMiB < requirement.MiB;
        var prepared = new PreparedEngine
        {
            StepsToRealNodes = isTooSmall ? LowMemoryAdvice(requirement) : RecreateAdvice(Advice.Rerun),
        };

        if (runtime == "simulated") return prepared;
        if (isTooSmall && runtime == "auto") return prepared with { WhySimulated = requirement.DescribeShortage(engine.MemoryMiB) };
        if (isTooSmall) prepared = prepared with { Warnings = [MemoryWarning(requirement)] };

        if (!await _images.HasElasticsearchAsync(cancellation))
        {
            var pull = await PullAsync(settings.BaseImage, cancellation);
            if (!pull.Succeeded) return HandleFailedPull(pull, runtime);
            prepared = prepared with { PullMessages = [pull.Message] };
        }

        return settings.Kibana ? await WithKibanaAsync(prepared, cancellation) : prepared;
    }

    private static Remedy RecreateAdvice(Advice command) =>
        $"for real nodes, delete this cluster with its data ({Advice.Forget}), then run {command}";

    private async Task<bool> GetsRealKibanaAsync(CancellationToken cancellation)
    {
        if (!settings.Kibana) return false;
        if (await _images.FindKibanaAsync(cancellation) is not null) return true;
        return await _images.WhyPullIsForbiddenAsync(_images.KibanaToPull, cancellation) is null;
    }

    private async Task<PullResult> PullAsync(string image, CancellationToken cancellation) =>
        isDryRun ? new(true, $"would pull {image}") : await _images.PullAsync(image, progress, cancellation);

    private PreparedEngine HandleFailedPull(PullResult failed, string runtime)
    {
        var manualAdvice = settings.BaseImage.StartsWith(BaseImageProvider.TestRegistry, StringComparison.Ordinal)
            ? "build the test image on this machine, or unset BaseImage to use Elastic's image"
            : $"get the image: {ShellCommand.Of($"docker pull {settings.BaseImage}")}";
        if (runtime == "auto")
        {
            Remedy remedy = $"{manualAdvice}";
            return new() { WhySimulated = failed.Message, StepsToRealNodes = remedy.Then(RecreateAdvice(Advice.Rerun)) };
        }

        throw new StageException(
            $"This cluster needs real nodes, but {failed.Message}",
            $"{manualAdvice}\nthen {Advice.Rerun}\n"
                + $"or delete this cluster with all its data ({Advice.Forget}) and run with --local-runtime simulated");
    }

    private async Task<PreparedEngine> WithKibanaAsync(PreparedEngine prepared, CancellationToken cancellation)
    {
        var existingImage = await _images.FindKibanaAsync(cancellation);
        if (existingImage is not null) return prepared with { KibanaImage = existingImage };

        // A cluster that uses test images gets a simulated Kibana. BuildImage reports this, so no warning is needed here.
        var image = _images.KibanaToPull;
        if (await _images.WhyPullIsForbiddenAsync(image, cancellation) is not null) return prepared;

        var pull = await PullAsync(image, cancellation);
        if (pull.Succeeded) return prepared with { KibanaImage = image, PullMessages = [.. prepared.PullMessages, pull.Message] };

        var warning = $"Kibana is simulated, because {pull.Message}. "
            + $"To get a real Kibana in the next run, pull its image: {ShellCommand.Of($"docker pull {image}")}";
        return prepared with { Warnings = [.. prepared.Warnings, warning] };
    }

    private Remedy LowMemoryAdvice(MemoryRequirement requirement)
    {
        var smaller = SmallerCluster.Find(settings, requirement.HasKibana, engine.MemoryMiB);
        if (smaller is null) return Remedy.Join([MoreMemoryAdvice(requirement), RecreateAdvice(Advice.Rerun)]);

        return RecreateAdvice(smaller.CommandFor(settings)).Then($"or, to keep the cluster's size, {MoreMemoryAdvice(requirement)}");
    }

    private string MemoryWarning(MemoryRequirement requirement)
    {
        var smaller = SmallerCluster.Find(settings, requirement.HasKibana, engine.MemoryMiB);
        var other = smaller is null ? "" : $", or run {smaller.CommandFor(settings)}";
        return $"{requirement.DescribeShortage(engine.MemoryMiB)}, so nodes may be killed: {MoreMemoryAdvice(requirement)}{other}";
    }

    private string MoreMemoryAdvice(MemoryRequirement requirement)
    {
        var advice = $"give the Docker engine's virtual machine more than {requirement.RoundedText} of memory";
        var maxNodes = MemoryRequirement.MaxNodesFor(engine.MemoryMiB);
        var canShrinkGroups = settings.NodeGroups.Length > 0 && maxNodes >= settings.ZoneCount;
        return canShrinkGroups ? $"{advice} (or reduce NodeGroups to at most {maxNodes} nodes)" : advice;
    }
}
