using System.Runtime.InteropServices;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Stories.Real;

/// <summary>Shares a cluster between end-to-end tests, because real nodes are slow to start. Only one cluster runs at a time.</summary>
public sealed class SharedCluster : IAsyncDisposable
{
    private static readonly TimeSpan TestLimit = TimeSpan.FromMinutes(30);

    private static readonly LabMode Place =
        Environment.GetEnvironmentVariable("QUORUM_TRIAL_RUNTIME") == "simulated" ? LabMode.Process : LabMode.Real;

    /// <summary>The tests that have run on this cluster, and whether each passed.</summary>
    private readonly OrderedDictionary<string, bool> _held = [];
    private Lab? _lab;
    private string? _cluster;
    private SettledState? _settled;
    private PosixSignalRegistration? _onSigterm;
    private Task? _removal;

    /// <summary>Prepares a cluster in the state that the test needs.</summary>
    /// <returns>A description of whether the cluster is new or reused.</returns>
    internal async Task<string> PrepareAsync(EndToEndTest trial)
    {
        Require(_removal is null, "the run was ended");
        var whyNew = await WhyNewAsync(trial);
        if (whyNew is not null) await OpenAsync(trial);

        await RunNeededAsync(trial);
        return $"{_lab!.Settings.ElasticsearchVersion}, {(whyNew is null ? "the cluster of the day before" : $"a new cluster: {whyNew}")}";
    }

    internal async Task<EndToEndResult> RunAsync(EndToEndTest trial)
    {
        _held[trial.Name] = false;
        _lab!.Begin(TestLimit);
        var sight = await trial.Play(_lab);
        _held[trial.Name] = true;
        return sight;
    }

    public ValueTask DisposeAsync() => new(_removal ?? CloseAsync());

    private async Task CloseAsync()
    {
        _cluster = null;
        _held.Clear();
        if (Interlocked.Exchange(ref _lab, null) is { } lab) await lab.DisposeAsync();
        _onSigterm?.Dispose();
    }

    private async Task<string?> WhyNewAsync(EndToEndTest trial)
    {
        if (_cluster != trial.Cluster) return "the first of its shape";
        if (!trial.BeginsSettled) return null;

        return await _settled!.ResetAsync(wasBroken: !_held.Last().Value, trial.KeepsStreams);
    }

    private async Task OpenAsync(EndToEndTest trial)
    {
        await CloseAsync();
        _lab = await Lab.OpenAsync(trial.Shape with { Steps = [] }, Place);

        // A terminated test run must remove its containers, even while the cluster is still being set up.
        _onSigterm = PosixSignalRegistration.Create(PosixSignal.SIGTERM, _ => RemoveForGood());
        foreach (var step in trial.Shape.Steps) await step.Take(_lab);
        _settled = new(_lab);
        if (trial.BeginsSettled) await _settled.ReadAsync();
        _cluster = trial.Cluster;
    }

    private void RemoveForGood()
    {
        _removal = CloseAsync();
        _removal.Wait();
    }

    private async Task RunNeededAsync(EndToEndTest trial)
    {
        if (trial.Needs is null) return;

        var needed = AllEndToEndTests.Find(trial.Needs);
        await RunNeededAsync(needed);
        if (!_held.ContainsKey(needed.Name)) await RunAsync(needed);
        Require(_held[needed.Name], $"it was not run, because {needed.Name} failed");
    }
}
