using System.Collections.Concurrent;

namespace Quorum.Stories.Real;

/// <summary>
/// Gives each day a green cluster, with the index <see cref="Lab.Books"/> and a snapshot of it. Simulated nodes are
/// deployed once, and each day gets a copy of that checkout. Real nodes go from one day to the next.
/// </summary>
internal sealed class SettledClusters(string repository, string runtime) : IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, Lazy<Task<Lab>>> _originals = new(StringComparer.Ordinal);
    private Kept? _kept;

    public string Repository => repository;

    /// <summary>Days with the same parameters get the same cluster, so they must come one after the other.</summary>
    public bool Shares { get; init; } = runtime != "simulated";

    /// <summary>The days from now on do not mind the data streams of earlier ones.</summary>
    public bool KeepsStreams { get; set; }

    /// <summary>The version of every cluster whose day names none.</summary>
    public string Version { get; init; } = runtime == "simulated" ? "8.17.2" : TestLab.UsualVersion;

    /// <returns>What <paramref name="play"/> returns, and where its cluster came from if clusters are shared.</returns>
    public async Task<string> LendAsync(
        (string Name, string Value)[] parameters, Func<Lab, Task<string>> play, CancellationToken cancellation)
    {
        if (!Shares)
        {
            await using var own = await OpenAsync(parameters, cancellation);
            return await play(own);
        }

        var whyNew = await WhyNewAsync(string.Join(' ', parameters), cancellation);
        if (whyNew is not null) await ReplaceKeptAsync(parameters, cancellation);

        var kept = _kept!;
        kept.WasBroken = true;
        var saw = await play(kept.Lab);
        kept.WasBroken = false;
        return $"{saw} ({Version}, {(whyNew is null ? "the cluster of the day before" : $"a new cluster: {whyNew}")})";
    }

    /// <summary>Opens a cluster that nobody else gets.</summary>
    public async Task<Lab> OpenAsync((string Name, string Value)[] parameters, CancellationToken cancellation)
    {
        if (runtime != "simulated") return await MadeAsync(lab => DeployAsync(lab, parameters), cancellation);
        var key = string.Join(' ', parameters);
        var original = await _originals.GetOrAdd(key, _ => new(() => MadeAsync(OriginalAsync, cancellation))).Value;
        return await MadeAsync(CopyAsync, cancellation);

        async Task OriginalAsync(Lab lab)
        {
            await DeployAsync(lab, parameters);
            await lab.MustAsync("LocalDown");
        }

        async Task CopyAsync(Lab lab)
        {
            Lab.Copy(original.Root, lab.Root);
            lab.Set("LocalPort", $"{TestLab.FreePort()}");
            await lab.MustAsync("LocalUp");
        }
    }

    public async ValueTask DisposeAsync()
    {
        await DropKeptAsync();
        foreach (var original in _originals.Values.Select(each => each.Value).Where(each => each.IsCompletedSuccessfully))
            await (await original).DisposeAsync();
    }

    private async Task<string?> WhyNewAsync(string key, CancellationToken cancellation)
    {
        if (_kept is null) return "the first";
        if (_kept.Key != key) return "other parameters";

        return await _kept.State.PutBackAsync(_kept.WasBroken, KeepsStreams, cancellation);
    }

    private async Task ReplaceKeptAsync((string Name, string Value)[] parameters, CancellationToken cancellation)
    {
        await DropKeptAsync();
        var lab = await OpenAsync(parameters, cancellation);
        _kept = new(string.Join(' ', parameters), lab, new SettledState(lab));
        await _kept.State.ReadAsync();
    }

    private async Task DropKeptAsync()
    {
        var kept = Interlocked.Exchange(ref _kept, null);
        if (kept is not null) await kept.Lab.DisposeAsync();
    }

    private async Task<Lab> MadeAsync(Func<Lab, Task> make, CancellationToken cancellation)
    {
        var lab = new Lab(runtime, cancellation);
        try
        {
            await make(lab);
            if (lab.IsUp) await lab.UntilAsync(Lab.IsWhole);
            lab.ForgetPrinted();
            return lab;
        }
        catch
        {
            await lab.DisposeAsync();
            throw;
        }
    }

    private async Task DeployAsync(Lab lab, (string Name, string Value)[] parameters)
    {
        Lab.Copy(Path.Combine(repository, "images"), lab.At("images"));
        Directory.CreateDirectory(lab.At(".nuke"));
        File.Copy(Path.Combine(repository, Lab.ParameterFile), lab.At(Lab.ParameterFile));
        (string Name, string Value)[] common =
        [
            ("ClusterName", Lab.ClusterName), ("LocalPort", $"{TestLab.FreePort()}"), ("SlotsPerZone", "1"), ("VolumeSize", "20"),
            ("LocalRuntime", TestLab.AsUsersAskFor(runtime)), ("ElasticsearchVersion", Version),
        ];
        if (Version == TestLab.NextMajor) lab.Set("AllowVersions", "time-series-divergence-9.5");
        foreach (var (name, value) in common.Concat(parameters)) lab.Set(name, value);
        // A node without a master opens its port only after this time.
        lab.Configure("discovery.initial_state_timeout: 2s");
        await lab.MustAsync("Deploy");
        await TestLab.RequireRuntimeAsync(lab.Settings, runtime);
        await lab.FillAsync(Lab.Books, Lab.BookCount, replicas: 1);
        await lab.MustAsync("Snapshot");
    }

    private sealed record Kept(string Key, Lab Lab, SettledState State)
    {
        public bool WasBroken { get; set; }
    }
}
