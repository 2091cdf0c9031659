using System.Text.Json.Serialization;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Running;
using Quorum.Features.Smoke;
using Quorum.Foundation;

namespace Quorum.Pipeline.SmokeTestCluster;

/// <summary>Verdict of one smoke test; <c>artifacts/smoke.json</c> is this record.</summary>
/// <param name="Attempts">Number of observations.</param>
internal sealed record SmokeResult(string ClusterName, DateTimeOffset At, TimeSpan Took, int Attempts, IReadOnlyList<CheckResult> Checks)
{
    /// <summary>Nothing failed and something passed: a test that checked nothing has not passed.</summary>
    public bool Passed => Count(Verdict.Fail) == 0 && Count(Verdict.Pass) > 0;

    public int Count(Verdict verdict) => Checks.Count(check => check.Verdict == verdict);

    /// <summary>Name and what changed, compared with an earlier result.</summary>
    public IEnumerable<(string Name, string Change)> Since(SmokeResult earlier)
    {
        var (before, now) = (earlier.Checks.ToDictionary(check => check.Name), Checks.ToDictionary(check => check.Name));
        return from name in now.Keys.Union(before.Keys)
               let then = before.GetValueOrDefault(name)
               let present = now.GetValueOrDefault(name)
               where then?.Verdict != present?.Verdict
               select (name, $"{name}: {Text(then)} → {Text(present)} ({present?.Evidence ?? "not checked this time"})");

        static string Text(CheckResult? check) => check?.Verdict.ToString().ToLowerInvariant() ?? "not checked";
    }

    /// <summary>The stage's rows for the summary.</summary>
    /// <param name="since">The last result to compare with; null when there is none.</param>
    /// <exception cref="StageException">A check failed. The message has the evidence and remedy of each; this is the evidence.</exception>
    public StageOutcome Outcome(SmokeResult? since)
    {
        var changes = since is null ? [] : Since(since).ToList();
        if (!Passed) throw Failure(since, [.. changes.Select(change => change.Change)]);
        var skipped = Count(Verdict.Skip);
        return StageOutcome.Unchanged(
            SmokeStage.StageName,
            $"{Count(Verdict.Pass)} checks passed{(skipped == 0 ? "" : $", {skipped} skipped")}",
            [
                ("passed", $"{Count(Verdict.Pass)}"),
                ("skipped", $"{skipped}"),
                .. Checks.Where(check => check.PassedOnRetry)
                    .Select(check => ($"{check.Name} on attempt {check.Attempt}", check.FirstEvidence)),
                .. changes.Select(change => ($"changed: {change.Name}", change.Change)),
            ]);
    }

    private StageException Failure(SmokeResult? since, List<string> changes)
    {
        var failed = Checks.Where(check => check.Verdict == Verdict.Fail).ToList();
        if (failed.Count == 0)
            return new("The smoke test could not run any of its checks.", $"to check the cluster, run {Advice.Status}") { Evidence = this };

        if (since is not null)
            changes = changes.Count == 0
                ? [$"nothing has changed since {since.At:u}"]
                : changes.ConvertAll(change => $"since {since.At:u}: {change}");
        var lines = failed.Select(check => $"{check.Name}: {check.Evidence}").Concat(changes);
        var remedies = failed.Select(check => $"{check.Name}: {check.Remedy}");
        return new(string.Join(Environment.NewLine, lines), string.Join(Environment.NewLine, remedies)) { Evidence = this };
    }
}

[JsonSourceGenerationOptions(WriteIndented = true, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(SmokeResult))]
internal sealed partial class SmokeJson : JsonSerializerContext;

/// <summary>
/// Checks the cluster until every check passes, waiting cannot help, or the deadline is over. A check that passes only on a later attempt
/// says so in the result, with what the first attempt observed.
/// </summary>
/// <param name="writer">Client for the write probe; null on a read-only profile.</param>
internal sealed class SmokeStage(ElasticsearchClient client, IClock clock, ElasticsearchClient? writer)
{
    public const string StageName = "SmokeTestCluster";

    /// <summary>How long failed checks are repeated, and the time between two attempts.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(60), Pause = TimeSpan.FromSeconds(2);

    /// <summary>For a cluster that is known not to settle by itself.</summary>
    public bool LooksOnce { get; init; }

    internal bool SkipsProbeForDryRun { get; init; }

    /// <param name="again">
    /// Updates the expectation before each later attempt, because ECS ends a deployment only some time after its tasks have joined the
    /// cluster.
    /// </param>
    /// <returns>The result. A failed check does not throw; see <see cref="SmokeResult.Outcome"/>.</returns>
    public async Task<SmokeResult> TestAsync(
        SmokeExpectation expected, Func<Task<SmokeExpectation>> again, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var started = clock.Now;
        var checks = SmokeChecks.All;
        var findings = checks.ToDictionary(check => check.Name, _ => new List<Finding>());
        (SmokeObservation seen, var attempt, var why) = (null!, 0, "");
        await foreach (var _ in new Wait("the checks to pass", Deadline, Pause, clock).PollsAsync(cancellation))
        {
            if (++attempt > 1) expected = await again();
            progress.Report(new("cluster", attempt == 1 ? "checking" : $"checking again (attempt {attempt})", Detail: why));
            seen = await SmokeObservation.ReadAsync(client, expected.Tls, clock.Now, cancellation);
            // Repeats all checks, because the result must describe one moment.
            var judged = SmokeChecks.Judge(seen, expected).ToList();
            foreach (var (check, finding) in judged) findings[check.Name].Add(finding);
            if (LooksOnce || !SmokeChecks.MayPass(judged, seen)) break;
            var failed = judged.Where(each => each.Finding.Verdict == Verdict.Fail);
            why = string.Join("; ", failed.Select(each => $"{each.Check.Name}: {each.Finding.Evidence}"));
        }
        List<CheckResult> results =
        [
            .. checks.Select(check => CheckResult.Of(check.Name, check.RemedyFor(seen, expected), findings[check.Name])),
            CheckResult.Of(SmokeChecks.WriteProbe, WriteProbe.Remedy, [await ProbeAsync(seen, cancellation)]),
        ];
        foreach (var result in results)
            progress.Report(new(result.Name, result.Verdict.ToString().ToLowerInvariant(), null, result.Evidence));
        return new(expected.ClusterName, started, clock.Now - started, attempt, results);
    }

    private async Task<Finding> ProbeAsync(SmokeObservation seen, CancellationToken cancellation) =>
        SkipsProbeForDryRun ? Finding.Skip("a dry run does not write to the cluster")
        : writer is null ? Finding.Skip("this profile's smoke test is read-only (WriteProbe = false)")
        : seen.Master.Value is null ? Finding.Skip("there is no elected master to create the test index")
        : await new WriteProbe(writer, clock) { Nodes = seen.Nodes.Value ?? [] }.RunAsync(seen.Zones, cancellation);
}
