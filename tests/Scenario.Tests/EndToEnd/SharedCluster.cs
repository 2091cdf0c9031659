using System.Runtime.InteropServices;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.EndToEnd;

/// <summary>Shares a cluster between end-to-end tests, because real nodes are slow to start. Only one cluster runs at a time.</summary>
public sealed class SharedCluster : IAsyncDisposable
{
    private static readonly TimeSpan TestLimit = TimeSpan.FromMinutes(30);

    private static readonly LabMode Mode =
        Environment.GetEnvironmentVariable("QUORUM_TRIAL_RUNTIME") == "simulated" ? LabMode.Process : LabMode.Real;

    /// <summary>The tests that have run on this cluster, and whether each passed.</summary>
    private readonly OrderedDictionary<string, bool> _results = [];
    private Lab? _lab;
    private string? _cluster;
    private SettledState? _settled;
    private PosixSignalRegistration? _onSigterm;
    private Task? _removal;

    /// <summary>Prepares a cluster in the state that the test needs.</summary>
    /// <returns>A description of whether the cluster is new or reused.</returns>
    internal async Task<string> PrepareAsync(EndToEndTest test)
    {
        Require(_removal is null, "the run was ended");
        var whyNew = await WhyNewAsync(test);
        if (whyNew is not null) await OpenAsync(test);

        await RunNeededAsync(test);
        return $"{_lab!.Settings.ElasticsearchVersion}, {(whyNew is null ? "the cluster of the day before" : $"a new cluster: {whyNew}")}";
    }

    internal async Task<EndToEndResult> RunAsync(EndToEndTest test)
    {
        _results[test.Name] = false;
        _lab!.Begin(TestLimit);
        var result = await test.Run(_lab);
        _results[test.Name] = true;
        return result;
    }

    public ValueTask DisposeAsync() => new(_removal ?? CloseAsync());

    private async Task CloseAsync()
    {
        _cluster = null;
        _results.Clear();
        if (Interlocked.Exchange(ref _lab, null) is { } lab) await lab.DisposeAsync();
        _onSigterm?.Dispose();
    }

    private async Task<string?> WhyNewAsync(EndToEndTest test)
    {
        if (_cluster != test.Cluster) return "the first of its shape";
        if (!test.BeginsSettled) return null;

        return await _settled!.ResetAsync(wasBroken: !_results.Last().Value, test.KeepsStreams);
    }

    private async Task OpenAsync(EndToEndTest test)
    {
        await CloseAsync();
        _lab = await Lab.OpenAsync(test.Shape with { Steps = [] }, Mode);

        // A terminated test run must remove its containers, even while the cluster is still being set up.
        _onSigterm = PosixSignalRegistration.Create(PosixSignal.SIGTERM, _ => RemoveForGood());
        foreach (var step in test.Shape.Steps) await step.Take(_lab);
        _settled = new(_lab);
        if (test.BeginsSettled) await _settled.ReadAsync();
        _cluster = test.Cluster;
    }

    private void RemoveForGood()
    {
        _removal = CloseAsync();
        _removal.Wait();
    }

    private async Task RunNeededAsync(EndToEndTest test)
    {
        if (test.Needs is null) return;

        var needed = AllEndToEndTests.Find(test.Needs);
        await RunNeededAsync(needed);
        if (!_results.ContainsKey(needed.Name)) await RunAsync(needed);
        Require(_results[needed.Name], $"it was not run, because {needed.Name} failed");
    }
}
