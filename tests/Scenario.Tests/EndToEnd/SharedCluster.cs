using System.Runtime.InteropServices;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.EndToEnd;

/// <summary>Shares a cluster between end-to-end tests, because real nodes are slow to start. Only one cluster runs at a time.</summary>
public sealed class SharedCluster : IAsyncDisposable
{
    private static readonly TimeSpan TestTimeLimit = TimeSpan.FromMinutes(30);

    private static readonly LabMode Mode =
        Environment.GetEnvironmentVariable("QUORUM_TRIAL_RUNTIME") == "simulated" ? LabMode.Process : LabMode.Real;

    /// <summary>The tests that have run on this cluster, and whether each passed.</summary>
    private readonly OrderedDictionary<string, bool> _passedByTest = [];
    private Lab? _lab;
    private string? _cluster;
    private BaselineState? _baseline;
    private PosixSignalRegistration? _onSigterm;
    private Task? _sigtermCleanup;

    /// <summary>Prepares a cluster in the state that the test needs.</summary>
    /// <returns>A description of whether the cluster is new or reused.</returns>
    internal async Task<string> PrepareAsync(EndToEndTest test)
    {
        Require(_sigtermCleanup is null, "the run was ended");
        var recreateReason = await ResetOrExplainAsync(test);
        if (recreateReason is not null) await OpenAsync(test);

        await RunPrerequisitesAsync(test);
        return $"{_lab!.Settings.ElasticsearchVersion}, "
            + $"{(recreateReason is null ? "the cluster of the day before" : $"a new cluster: {recreateReason}")}";
    }

    internal async Task<EndToEndResult> RunAsync(EndToEndTest test)
    {
        _passedByTest[test.Name] = false;
        _lab!.BeginScenario(TestTimeLimit);
        var result = await test.Run(_lab);
        _passedByTest[test.Name] = true;
        return result;
    }

    public ValueTask DisposeAsync() => new(_sigtermCleanup ?? CloseAsync());

    private async Task CloseAsync()
    {
        _cluster = null;
        _passedByTest.Clear();
        if (Interlocked.Exchange(ref _lab, null) is { } lab) await lab.DisposeAsync();
        _onSigterm?.Dispose();
    }

    private async Task<string?> ResetOrExplainAsync(EndToEndTest test)
    {
        if (_cluster != test.Cluster) return "the first of its shape";
        if (!test.ResetsCluster) return null;

        return await _baseline!.ResetAsync(previousTestFailed: !_passedByTest.Last().Value, test.KeepsStreams);
    }

    private async Task OpenAsync(EndToEndTest test)
    {
        await CloseAsync();
        _lab = await Lab.OpenAsync(test.Shape with { Steps = [] }, Mode);

        // A terminated test run must remove its containers, even while the cluster is still being set up.
        _onSigterm = PosixSignalRegistration.Create(PosixSignal.SIGTERM, _ => CloseOnSigterm());
        foreach (var step in test.Shape.Steps) await step.Run(_lab);
        _baseline = new(_lab);
        if (test.ResetsCluster) await _baseline.CaptureAsync();
        _cluster = test.Cluster;
    }

    private void CloseOnSigterm()
    {
        _sigtermCleanup = CloseAsync();
        _sigtermCleanup.Wait();
    }

    private async Task RunPrerequisitesAsync(EndToEndTest test)
    {
        if (test.Prerequisite is null) return;

        var prerequisite = AllEndToEndTests.Find(test.Prerequisite);
        await RunPrerequisitesAsync(prerequisite);
        if (!_passedByTest.ContainsKey(prerequisite.Name)) await RunAsync(prerequisite);
        Require(_passedByTest[prerequisite.Name], $"it was not run, because {prerequisite.Name} failed");
    }
}
