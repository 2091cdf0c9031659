using System.Collections.Concurrent;

namespace Quorum.ContainerTests.BadDays;

/// <summary>
/// Gives each day a green cluster of its own, with the index <see cref="DayLab.Books"/> and a snapshot of it. Simulated nodes are deployed
/// once, and each day gets a copy of that checkout.
/// </summary>
internal sealed class SettledClusters(string repository, string runtime) : IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, Lazy<Task<DayLab>>> _originals = new(StringComparer.Ordinal);

    public string Repository => repository;

    public async Task<DayLab> OpenAsync((string Name, string Value)[] parameters, CancellationToken cancellation)
    {
        if (runtime != "simulated") return await MadeAsync(lab => DeployAsync(lab, parameters), cancellation);
        var key = string.Join(' ', parameters);
        var original = await _originals.GetOrAdd(key, _ => new(() => MadeAsync(OriginalAsync, cancellation))).Value;
        return await MadeAsync(CopyAsync, cancellation);

        async Task OriginalAsync(DayLab lab)
        {
            await DeployAsync(lab, parameters);
            await lab.MustAsync("LocalDown");
        }

        async Task CopyAsync(DayLab lab)
        {
            DayLab.Copy(original.Root, lab.Root);
            lab.Set("LocalPort", $"{TestLab.FreePort()}");
            await lab.MustAsync("LocalUp");
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var original in _originals.Values.Select(each => each.Value).Where(each => each.IsCompletedSuccessfully))
            await (await original).DisposeAsync();
    }

    private async Task<DayLab> MadeAsync(Func<DayLab, Task> make, CancellationToken cancellation)
    {
        var lab = new DayLab(runtime, cancellation);
        try
        {
            await make(lab);
            if (lab.IsUp) await lab.UntilAsync(DayLab.IsWhole);
            lab.ForgetPrinted();
            return lab;
        }
        catch
        {
            await lab.DisposeAsync();
            throw;
        }
    }

    private async Task DeployAsync(DayLab lab, (string Name, string Value)[] parameters)
    {
        DayLab.Copy(Path.Combine(repository, "images"), lab.At("images"));
        Directory.CreateDirectory(lab.At(".nuke"));
        File.Copy(Path.Combine(repository, DayLab.ParameterFile), lab.At(DayLab.ParameterFile));
        (string Name, string Value)[] common =
        [
            ("ClusterName", DayLab.ClusterName), ("LocalPort", $"{TestLab.FreePort()}"), ("SlotsPerZone", "1"), ("VolumeSize", "20"),
            ("LocalRuntime", TestLab.AsUsersAskFor(runtime)), ("ElasticsearchVersion", lab.IsReal ? TestLab.UsualVersion : "8.17.2"),
        ];
        foreach (var (name, value) in common.Concat(parameters)) lab.Set(name, value);
        // A node without a master opens its port only after this time.
        lab.Configure("discovery.initial_state_timeout: 2s");
        await lab.MustAsync("Deploy");
        await TestLab.RequireRuntimeAsync(lab.Settings, runtime);
        await lab.FillAsync(DayLab.Books, DayLab.BookCount, replicas: 1);
        await lab.MustAsync("Snapshot");
    }
}
