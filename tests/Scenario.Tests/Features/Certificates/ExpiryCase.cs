using System.Text.RegularExpressions;
using Quorum.Base.Cluster.Expiry;
using Quorum.Base.Cluster.Security;
using Quorum.Features.Certificates;
using Quorum.LocalCloud.Elasticsearch;
using Quorum.Scenarios.Failures;
using Quorum.Scenarios.Interruptions;
using Quorum.Scenarios.Interruptions.Ends;
using Quorum.Testing.Machine;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.Features.Certificates;

/// <summary>When the certificates expire, relative to a selected write call of a run.</summary>
internal enum Expiry
{
    /// <summary>The nodes' original certificates expire at the selected write, and the run continues.</summary>
    During,

    /// <summary>The run dies at the selected write, and nobody notices until the nodes' original certificates have expired.</summary>
    Afterwards,

    /// <summary>The run dies at the selected write, and nobody notices until every certificate and every CA has expired.</summary>
    YearsLater,
}

/// <summary>Lets the certificates expire during or after a command, and then follows the printed advice.</summary>
internal sealed class ExpiryCase(Lab lab, ExpirySituation situation, SavedState initialState, DateTimeOffset expiresAt)
{
    private const string RestartAdvice = "restart the applications";

    /// <summary>The certificates' remaining validity at the start. Every command takes less virtual time than this.</summary>
    private static readonly TimeSpan RemainingValidity = TimeSpan.FromHours(1);

    private static readonly TimeSpan BeyondCaValidity = CertificateAuthority.CaValidity + TimeSpan.FromDays(30);

    /// <summary>The time of each write call, measured from the start of the command.</summary>
    private readonly List<TimeSpan> _writeTimes = [];

    /// <summary>The latest expiry time of any certificate that each slot has served.</summary>
    private readonly Dictionary<string, DateTimeOffset> _latestExpiries = [];

    private string? _regressedSlot;

    /// <summary>The CAs that the simulated application trusts. It reloads them only when Quorum advises a restart.</summary>
    private string _trustedCas = "";

    public List<(InterruptionPoint Point, Expiry Expiry)> Histories { get; private set; } = [];

    private SecretNames Names => new(lab.Settings.ParameterPath, Lab.ClusterName);

    private string PublishedCas => InitialState.ParametersOf(lab)[Names.TrustedCas];

    private TlsState State => TlsState.Parse(InitialState.ParametersOf(lab)[Names.TlsState], SecretNames.PathPlaceholder);

    /// <summary>Runs the command once with valid certificates, to record its write calls.</summary>
    public static async Task<ExpiryCase> BeginAsync(Lab lab, ExpirySituation situation, bool hasCaKey)
    {
        await situation.SetUp(lab);
        if (!hasCaKey) await ClusterCertificates.DeleteCaKeyAsync(lab);

        var dates = (await lab.OnClusterAsync(cluster => cluster.Certificates.ReadAsync(lab.Cancellation)))!;
        var firstExpiry = dates.Https?.Ends ?? dates.NodesExpiry;
        await lab.AdvanceTimeAsync(firstExpiry - RemainingValidity - lab.Clock.Now);
        await situation.JustBeforeExpiry(lab);

        var testCase = new ExpiryCase(lab, situation, await lab.SaveAsync(), firstExpiry);
        await testCase.RecordWritesAsync();
        return testCase;
    }

    /// <exception cref="GuaranteeViolatedException">The property is violated.</exception>
    public async Task CheckAsync(InterruptionPoint point, Expiry expiry)
    {
        await lab.RestoreAsync(initialState);
        _latestExpiries.Clear();
        _regressedSlot = null;
        _trustedCas = PublishedCas;

        if (expiry == Expiry.During) await RunAcrossTheExpiryAsync(point);
        else await DieAndWaitAsync(point, expiry == Expiry.YearsLater ? BeyondCaValidity : 2 * RemainingValidity);

        var rotationCa = State.Step is null ? null : ClusterCertificates.CaNames(PublishedCas)[^1];
        await RequireStatusShowsServedExpiryAsync();
        await new Runner { BeforeEachWrite = TrackServedExpiries }.RunAsync(FollowAdviceAsync);

        Require(_regressedSlot is null, $"{_regressedSlot} went back to an expired certificate");
        Require(State.Step is null, "the rotation has not ended");
        var isCaKept = rotationCa is null || ClusterCertificates.CaNames(PublishedCas).Contains(rotationCa);
        Require(isCaKept, "the CA that the rotation had published is gone");
        Require(Lab.IsGreenAndComplete(await lab.StatusAsync()), "the cluster is not green with all its slots");
        await RequireStatusShowsServedExpiryAsync();
        await RequireTheApplicationConnectsAsync();
    }

    private static bool AffectsCertificates(Write write) =>
        write.Name.StartsWith("UpdateService", StringComparison.Ordinal)
        || write.Name.Contains("/quorum-ca/", StringComparison.Ordinal)
        || write.Name.Split('/') is [.., "ca-certificate"] or [.., "tls", "state"] or [.., "es-b1", "certificate" or "key"];

    private async Task RecordWritesAsync()
    {
        await lab.RestoreAsync(initialState);
        var startedAt = lab.Clock.Now;
        var runner = new Runner { BeforeEachWrite = () => _writeTimes.Add(lab.Clock.Now - startedAt) };
        await runner.RunAsync(async () =>
        {
            // Without the CA's key, no certificate can be renewed, so the command's final smoke test is expected to fail.
            var run = await lab.RunAsync(situation.Command);
            Require(run.Succeeded || run.Output.Contains(" failed: tls-expiry", StringComparison.Ordinal), run.Output);
        });

        var points = runner.Writes.Index()
            .Where(each => AffectsCertificates(each.Item))
            .Select((each, number) => new InterruptionPoint(number + 1, each.Index, each.Item, DiesAfterWrite: true));
        Histories = [.. from point in points from expiry in Enum.GetValues<Expiry>() select (point, expiry)];
    }

    private async Task RunAcrossTheExpiryAsync(InterruptionPoint point)
    {
        var timeUntilStart = expiresAt - _writeTimes[point.WriteIndex] - lab.Clock.Now;
        if (timeUntilStart > TimeSpan.FromMinutes(1)) await lab.AdvanceTimeAsync(timeUntilStart - TimeSpan.FromMinutes(1));
        if (expiresAt - _writeTimes[point.WriteIndex] - lab.Clock.Now is { Ticks: > 0 } delay)
            await lab.Clock.Delay(delay, lab.Cancellation);

        await new Runner { BeforeEachWrite = TrackServedExpiries }.RunAsync(() => RunAsync(situation.Command));
        await lab.AdvanceTimeAsync(RemainingValidity);
    }

    private async Task DieAndWaitAsync(InterruptionPoint point, TimeSpan time)
    {
        var runner = new Runner(point.WriteIndex, lastWriteArrives: true) { BeforeEachWrite = TrackServedExpiries };
        await runner.RunAsync(() => lab.RunAsync(situation.Command));
        await lab.AdvanceTimeAsync(time);
    }

    private Task FollowAdviceAsync()
    {
        var scenario = new FailureScenario(situation.Name, situation.Command, situation.SetUp) { ManualSteps = situation.ManualSteps };
        return new SimulatedOperator(lab, scenario) { RunOverride = RunAsync }.FollowAdviceAsync();
    }

    private async Task<LabRun> RunAsync(string command)
    {
        var run = await lab.RunAsync(command);
        TrackServedExpiries();
        if (run.Output.Contains(RestartAdvice, StringComparison.Ordinal)) _trustedCas = PublishedCas;
        return run;
    }

    private void TrackServedExpiries()
    {
        foreach (var (slot, served) in ServedExpiries())
        {
            var newest = _latestExpiries.GetValueOrDefault(slot);
            if (served < newest && served <= lab.Clock.Now) _regressedSlot ??= slot;
            if (served > newest) _latestExpiries[slot] = served;
        }
    }

    /// <summary>Returns the expiry time of each running node's certificate, read directly from the simulator.</summary>
    private IEnumerable<(string Slot, DateTimeOffset ExpiresAt)> ServedExpiries()
    {
        var nodes = lab.World.Get<SimulatedNodes>();
        return from slot in ClusterCertificates.Slots
               let node = nodes.Node(slot)
               where node?.Start.Transport is not null
               select (slot, situation.HttpsExpires ? nodes.CertificateEnds(node)!.Value : node.Start.Transport!.Ends);
    }

    private async Task RequireStatusShowsServedExpiryAsync()
    {
        if (ServedExpiries().ToList() is not { Count: 3 } served) return;

        var firstExpiry = served.Min(node => node.ExpiresAt);
        var status = (await lab.RunAsync("Status")).Output;
        // Ignore the "due:" lines, which use the same words for other things, such as the version's end of support.
        var reportsExpiry = Regex.IsMatch(status, "(?m)^(?!due: ).* expired on ");
        Require(
            reportsExpiry == firstExpiry <= lab.Clock.Now,
            $"Status is wrong about a certificate that expires on {ExpiringItem.FormatDate(firstExpiry)}");

        var dates = (await lab.OnClusterAsync(cluster => cluster.Certificates.ReadAsync(lab.Cancellation)))!;
        var reportedExpiry = new[] { dates.NodesExpiry, dates.Https?.Ends }.Min()!.Value;
        Require(
            (reportedExpiry - firstExpiry).Duration() < TimeSpan.FromMinutes(5),
            $"Status has {reportedExpiry:u}, and a node serves {firstExpiry:u}");
    }

    private Task<bool> RequireTheApplicationConnectsAsync() => lab.OnClusterAsync(async cluster =>
    {
        var login = await cluster.LoginAsync(ClusterUse.Smoke, lab.Cancellation);
        using var application = new HttpClient(cluster.Connections.CreateHandler(login! with { CaPem = _trustedCas }));
        foreach (var node in await cluster.NodesAsync(lab.Cancellation))
        {
            var refusal = await Record.ExceptionAsync(() => application.GetStringAsync(node, lab.Cancellation));
            Require(refusal is null, $"an application that did as it was told is locked out: {refusal?.Message}");
        }

        return true;
    });
}
