using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Features.Declarations;
using Quorum.Features.Declarations.Indices;
using Quorum.Features.Images;
using Quorum.Features.Kibana;
using Quorum.Features.Smoke;
using Quorum.Features.Status;
using Quorum.Foundation;
using Quorum.Operations.Roll;

namespace Quorum.Pipeline.SmokeTestCluster;

/// <summary>Verifies that the running cluster is in the expected state.</summary>
internal record SmokeCommand(string Root, string? Since, bool WriteProbe) : Command
{
    /// <summary>
    /// A smoke test with the write probe counts as a change to the cluster, because the probe creates a test index. While a roll is in
    /// progress, such a test is therefore allowed only as a dry run.
    /// </summary>
    public override Effect Effect => WriteProbe ? Effect.ChangesCluster : Effect.Reads;

    public override string? NameInHistory => null;

    public override IEnumerable<string> ResultFiles => ["smoke.json"];

    /// <summary>
    /// The command to run after an interrupted smoke test. It enables the write probe, because only the probe deletes leftover test
    /// indices.
    /// </summary>
    public override Advice ResumeCommand => Advice.To("Smoke").With("--write-probe", "true");

    /// <summary>
    /// True if the test is part of a deployment. It then compares the cluster with this checkout, and skips the capacity forecast and the
    /// drift check. Otherwise it compares the cluster with what was last deployed.
    /// </summary>
    protected virtual bool TestsTheCheckout => false;

    public static SmokeResult? ReadResult(string root, string? path) => ResultFile.Read(
        root,
        path,
        SmokeJson.Default.SmokeResult,
        "Smoke",
        smoke => smoke is { ClusterName: not null, Checks: not null }
            && smoke.Checks.All(check => check?.Name is not null));

    public override void Check() => ReadResult(Root, Since);

    /// <summary>
    /// Returns false: a failed smoke test leaves no unfinished work. The test index is already deleted, and each failed check prints its
    /// own advice.
    /// </summary>
    public override Task<bool> LeavesUnfinishedWorkAsync(CommandRun run, Exception failure) => Task.FromResult(false);

    /// <exception cref="StageException">A check has failed. The exception carries the <see cref="SmokeResult"/>.</exception>
    public override Task<StageOutcome> RunAsync(CommandRun run) => TestAndReportAsync(run, WriteProbe);

    public override async Task<StageOutcome> PreviewAsync(CommandRun run)
    {
        // The cluster still has the fault that the rollback would undo, so a test would make the dry run fail.
        if (run.Results.WouldRollBack)
            return StageOutcome.Planned(Name, "would test the cluster after the rollback; to test it now, run Smoke");

        return await TestAndReportAsync(run, allowsWrites: false);
    }

    /// <summary>Returns the digest of the image that must be running, or null if any image is accepted.</summary>
    private static string? ExpectedDigest(CommandRun run) => (run.Results.Images.RolledBack?.Image ?? run.Results.Images.Pushed)?.Digest;

    private async Task<StageOutcome> TestAndReportAsync(CommandRun run, bool allowsWrites)
    {
        var cluster = TestsTheCheckout ? await run.ClusterAsync() : await run.AnnounceDeployedClusterAsync();
        var earlier = ReadResult(Root, Since);
        try
        {
            var expectedVersion = run.Results.Images.RolledBack?.Version ?? run.Settings.ElasticsearchVersion;
            if (TestsTheCheckout) return await TestAsync(run, cluster, expectedVersion, earlier, allowsWrites);

            var standalone = new StandaloneSmokeTest(run, (deployed, version) => TestAsync(run, deployed, version, earlier, allowsWrites));
            return await standalone.RunAsync(cluster);
        }
        finally
        {
            // The report shows the cluster before and after a roll.
            var hasRolled = run.Results.Roll.Last?.Report is { Sets.Count: > 0 } or { Created.Count: > 0 };
            if (hasRolled) run.Results.Smoke.StatusAfterRoll = await cluster.Status.ReadOrNullAsync(run.Cancellation);
        }
    }

    private async Task<StageOutcome> TestAsync(
        CommandRun run, ProvisionedCluster cluster, string version, SmokeResult? earlier, bool allowsWrites)
    {
        var digest = ExpectedDigest(run);
        var (client, expected) = await cluster.Status.ExpectationAsync(digest, run.Cancellation);
        var writer = allowsWrites && run.Settings.WriteProbe
            ? cluster.Connect(await cluster.LoginAsync(ClusterUse.Deploy, run.Cancellation), client.Nodes)
            : null;

        var stage = new SmokeStage(client, run.Context.Clock, writer)
        {
            LooksOnce = LeavingSlots.IsRemovalPending(cluster.Infra),
            SkipsProbeForDryRun = WriteProbe && !allowsWrites,
        };
        var testTask = stage.TestAsync(expected with { Version = version }, RefreshExpectationAsync, run.Progress, run.Cancellation);

        // Read the expiry dates (of certificates, for example) in parallel with the checks. Parallel requests can share one SSM command on
        // the bastion.
        var expiries = new ExpiryReader(cluster).ReadAsync(run.Cancellation);
        var reading = IndexFaults.ReadAsync(cluster, client, run.Cancellation);
        var result = await testTask;

        // A rollback of the nodes has worked although an index is unusable, and must not seem to have failed.
        var faults = await reading;
        var tolerated = run.Results.HasRolledBack ? faults.Value ?? [] : [];
        if (faults.NotRead is null && tolerated is [])
            result = result with { Checks = [.. result.Checks, DeclaredIndicesCheck.Of(faults)] };
        if (cluster.Kibana is { } kibana)
            result = result with { Checks = [.. result.Checks, await kibana.CheckAsync(version, run.Cancellation)] };

        // An alarm reflects the past few minutes, so it causes only a warning. The smoke test at the end of a deployment skips the alarms,
        // because they may still reflect the restarts.
        var alarms = digest is null ? await cluster.Status.AlarmsAsync(run.Cancellation) : [];
        var versionWarnings = run.Settings.KnownVersions.Doubts(version, run.Context.Clock.Now);

        run.Results.Smoke.Expiries = await expiries;
        var outcome = await EvaluateAsync(run, cluster, result, earlier);
        string[] warnings = [.. versionWarnings, .. alarms.Select(alarm => $"alarm: {alarm.Text}")];
        outcome = outcome.Warn(warnings);
        outcome = outcome.With([.. (await expiries).Facts]);
        if (alarms.Count > 0)
            outcome = outcome with { Summary = $"{outcome.Summary}; see the alarms: {Advice.Status}" };

        run.Results.Smoke.Checks = result;
        var hasNewNodes = run.Results.Roll.Last?.Report is { Created.Count: > 0 };
        outcome = outcome with { Next = hasNewNodes ? (Remedy)Advice.ListNodes : Remedy.None };
        outcome = outcome.Warn(tolerated.Select(fault => Problem.Warning($"{fault}", fault.Next)));
        return TestsTheCheckout ? outcome : outcome.Warn(await new IndexDependencies(client, run.Cancellation).WarningsAsync());

        async Task<SmokeExpectation> RefreshExpectationAsync()
        {
            var (_, current) = await cluster.Status.ExpectationAsync(digest, run.Cancellation);
            return current with { Version = version };
        }
    }

    private static async Task<StageOutcome> EvaluateAsync(
        CommandRun run, ProvisionedCluster cluster, SmokeResult result, SmokeResult? earlier)
    {
        try
        {
            var outcome = result.Outcome(earlier);
            var unfinished = new ShapeChange(run.Context, cluster).DescribeUnfinished([]);
            return unfinished is null ? outcome : outcome.Warn($"the cluster is being reshaped: {unfinished}");
        }
        catch (StageException failed)
        {
            var cause = await FindCauseAsync(cluster, run.Cancellation);
            if (cause is null) throw;

            var message = $"{cause}.{Environment.NewLine}{failed.Message}";
            throw new StageException(message, cause.Remedy) { Evidence = result };
        }
    }

    /// <summary>
    /// Returns one problem that explains the failed checks, such as an unfinished slot removal, or null. The user then gets advice for that
    /// problem only, because the checks' own advice could do harm, such as clearing an exclusion that the removal needs.
    /// </summary>
    private static async Task<Problem?> FindCauseAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        var permanentProblem = await cluster.Status.FindPermanentProblemAsync(cancellation);
        if (permanentProblem is not null) return permanentProblem;

        var status = await cluster.Status.ReadOrNullAsync(cancellation);

        // Without the logs, a permanent problem looks like a node that is merely missing. That problem says how to read them.
        if (status is not { Reshaping: [var description] }) return status is { AreLogsDenied: true } ? status.Problem : null;

        return new($"The cluster is being reshaped: {description}", ShapeChange.FinishAdvice);
    }
}
