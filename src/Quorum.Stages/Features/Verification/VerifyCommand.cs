using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Internet;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Features.Images;
using Quorum.Features.Logins;
using Quorum.Foundation;

namespace Quorum.Features.Verification;

/// <summary>
/// Checks the prerequisites of a deployment, including the access of the task execution role. It can run during a roll, because the test
/// data that it writes to the log and the snapshot repositories does not change the cluster.
/// </summary>
internal sealed record VerifyCommand : Command
{
    public override Effect Effect => Effect.Reads;

    public override IEnumerable<string> ResultFiles => ["verify-checks.json"];

    /// <exception cref="StageException">A check failed. The exception carries the <see cref="VerifyResult"/>.</exception>
    public override Task<StageOutcome> RunAsync(CommandRun run) => VerifyAsync(run, runsWriteChecks: true);

    /// <summary>Runs all checks except those that write to the log or to a snapshot repository.</summary>
    public override Task<StageOutcome> PreviewAsync(CommandRun run) => VerifyAsync(run, runsWriteChecks: false);

    private async Task<StageOutcome> VerifyAsync(CommandRun run, bool runsWriteChecks)
    {
        var context = run.Context;
        var cluster = await run.AnnounceDeployedClusterAsync();
        run.Progress.Report(new("conditions", "reading"));
        var started = context.Clock.Now;

        foreach (var line in BackupCheck.WritePolicies(context.Settings.Infra, context.Artifacts)) run.Output.Say(line);

        var runningVersions = await context.DeployedImages.VersionsAsync(run.Cancellation);
        var hasNodes = runningVersions.Count > 0 && await cluster.NodesAsync(run.Cancellation) is [_, ..];
        var client = hasNodes ? await cluster.ClientAsync(ClusterUse.Deploy, run.Cancellation) : null;
        using var downloadClient = new HttpClient(HttpTransport.CreateHandler(CaBundle.Handler()));
        var reader = new VerifyReader(context.Aws, context.Settings, cluster.Infra, downloadClient, context.Clock);
        var facts = await reader.ReadAsync(runningVersions, client, runsWriteChecks, run.Cancellation);
        var stack = await context.CreateProvisionStage().ReadAsync(context.Settings, run.Cancellation);
        facts = facts with { ForeignRules = await reader.ForeignRulesAsync(stack.Graph, run.Cancellation) };
        facts = facts with { AnonymousAccess = await AnonymousAccess.ReadAsync(cluster, client, run.Cancellation) };

        var result = VerifyResult.Of(facts, VerifyChecks.All, started, context.Clock.Now - started);
        result.ReportTo(run.Progress);
        var outcome = await cluster.Spot.WarnAsync(Evaluate(result), run.Cancellation);
        if (client is not null)
        {
            var accounts = new ClusterAccounts(cluster.Secrets.Store, cluster.Secrets.Names, client);
            outcome = await OverprivilegedLogins.AddToAsync(outcome, accounts, run.Cancellation);
        }

        run.Results.Verify.Checks = result;
        return outcome;
    }

    private StageOutcome Evaluate(VerifyResult result)
    {
        var headline = $"{result.Names(Verdict.Fail).Count()} of {result.Checks.Count} conditions are not met";
        if (result.Refusal(headline) is { } refusal) throw refusal;


        var passed = result.Names(Verdict.Pass).Count();
        if (passed == 0)
            throw new StageException("Verify could not run any check.", $"run {Advice.ProvisionInfra}, then run {Advice.Verify}");

        var skipped = result.Names(Verdict.Skip).Count();
        var summary = skipped == 0 ? $"{passed} conditions are met" : $"{passed} conditions are met, {skipped} not checked";
        var facts = result.Checks.Select(check => (check.Name, $"{check.Mark} {check.Evidence}"));
        return StageOutcome.Unchanged(Name, summary, [.. facts]);
    }
}
