using Quorum.Foundation;
using Quorum.Settings;

namespace Quorum.Local;

/// <summary>The result of preparing the Docker engine for real nodes.</summary>
internal sealed record PreparedEngine
{
    /// <summary>Why a new cluster must begin with simulated nodes; null when nothing was found.</summary>
    public string? Obstacle { get; init; }

    /// <summary>A few words for each image that was pulled, or in a dry run would be.</summary>
    public IReadOnlyList<string> Pulls { get; init; } = [];

    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>These steps are shown if the nodes turn out to be simulated.</summary>
    public Remedy WaysToRealNodes { get; init; } = Remedy.None;

    /// <summary>Kibana's base image in the engine; null when it has none.</summary>
    public string? KibanaImage { get; init; }
}

/// <summary>Checks that the engine has the memory for the cluster, and then pulls the missing base images.</summary>
/// <param name="isDryRun">A dry run pulls nothing.</param>
internal sealed class EnginePreparation(
    QuorumSettings settings, LocalEngine engine, IProgress<StageProgress> progress, bool isDryRun)
{
    private readonly BaseImageSupply _images = new(settings, engine);

    /// <param name="runtime">The runtime that the cluster has or must get, or <c>auto</c> if it is undecided.</param>
    /// <exception cref="StageException">The nodes must be real, and their image cannot be pulled.</exception>
    public async Task<PreparedEngine> RunAsync(string runtime, CancellationToken cancellation)
    {
        var hasKibana = await GetsRealKibanaAsync(cancellation);
        var need = new MemoryNeed(settings.Infra.Slots.Count, hasKibana);
        var isTooSmall = engine.MemoryMiB > 0 && engine.MemoryMiB < need.MiB;
        var prepared = new PreparedEngine
        {
            WaysToRealNodes = isTooSmall ? WaysWithLittleMemory(need) : Anew(Advice.Again),
        };

        if (runtime == "simulated") return prepared;
        if (isTooSmall && runtime == "auto") return prepared with { Obstacle = need.Against(engine.MemoryMiB) };
        if (isTooSmall) prepared = prepared with { Warnings = [MemoryWarning(need)] };

        if (!await _images.HasElasticsearchAsync(cancellation))
        {
            var pull = await PullAsync(settings.BaseImage, cancellation);
            if (!pull.Succeeded) return WithoutImage(pull, runtime);
            prepared = prepared with { Pulls = [pull.Words] };
        }

        return settings.Kibana ? await WithKibanaAsync(prepared, cancellation) : prepared;
    }

    private static Remedy Anew(Advice command) =>
        $"for real nodes, delete this cluster with its data ({Advice.Forget}), then {command}";

    private async Task<bool> GetsRealKibanaAsync(CancellationToken cancellation)
    {
        if (!settings.Kibana) return false;
        if (await _images.FindKibanaAsync(cancellation) is not null) return true;
        return await _images.WhyNotPulledAsync(_images.KibanaToPull, cancellation) is null;
    }

    private async Task<Pull> PullAsync(string image, CancellationToken cancellation) =>
        isDryRun ? new(true, $"would pull {image}") : await _images.PullAsync(image, progress, cancellation);

    private PreparedEngine WithoutImage(Pull failed, string runtime)
    {
        var byHand = $"docker pull {settings.BaseImage}";
        if (runtime == "auto")
        {
            Remedy remedy = $"get the image: {byHand}";
            return new() { Obstacle = failed.Words, WaysToRealNodes = remedy.Then(Anew(Advice.Again)) };
        }

        throw new StageException(
            $"This cluster needs real nodes, but {failed.Words}",
            $"get the image: {byHand}\nthen {Advice.Again}\n"
                + $"or delete this cluster with all its data ({Advice.Forget}) and run with --local-runtime simulated");
    }

    private async Task<PreparedEngine> WithKibanaAsync(PreparedEngine prepared, CancellationToken cancellation)
    {
        var present = await _images.FindKibanaAsync(cancellation);
        if (present is not null) return prepared with { KibanaImage = present };

        // A cluster on test images has a simulated Kibana, and BuildImage says so.
        var image = _images.KibanaToPull;
        if (await _images.WhyNotPulledAsync(image, cancellation) is not null) return prepared;

        var pull = await PullAsync(image, cancellation);
        if (pull.Succeeded) return prepared with { KibanaImage = image, Pulls = [.. prepared.Pulls, pull.Words] };

        var warning = $"Kibana is simulated, because {pull.Words}. "
            + $"The next run takes the real one after: docker pull {image}";
        return prepared with { Warnings = [.. prepared.Warnings, warning] };
    }

    private Remedy WaysWithLittleMemory(MemoryNeed need)
    {
        var smaller = SmallerCluster.Find(settings, need.HasKibana, engine.MemoryMiB);
        if (smaller is null) return Remedy.Join([MoreMemory(need), Anew(Advice.Again)]);

        return Anew(smaller.CommandFor(settings)).Then($"or, to keep the cluster's shape, {MoreMemory(need)}");
    }

    private string MemoryWarning(MemoryNeed need)
    {
        var smaller = SmallerCluster.Find(settings, need.HasKibana, engine.MemoryMiB);
        var other = smaller is null ? "" : $", or run {smaller.CommandFor(settings)}";
        return $"{need.Against(engine.MemoryMiB)}, so nodes may be killed: {MoreMemory(need)}{other}";
    }

    private string MoreMemory(MemoryNeed need)
    {
        var more = $"give the engine's virtual machine more than {need.Rounded}";
        var fitting = MemoryNeed.NodesIn(engine.MemoryMiB);
        var canShrinkGroups = settings.NodeGroups.Length > 0 && fitting >= settings.ZoneCount;
        return canShrinkGroups ? $"{more} (or NodeGroups at most {fitting} nodes)" : more;
    }
}
