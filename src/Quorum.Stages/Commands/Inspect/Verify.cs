using Quorum.Foundation;
using Quorum.Secrets;
using Quorum.Smoke;
using Quorum.Verification;

namespace Quorum.Pipeline;

/// <summary>It tries the log and the snapshot repositories, which changes nothing of the cluster. So it may run beside a roll.</summary>
internal sealed record VerifyCommand : Command
{
    public override Effect Effect => Effect.Reads;

    public override Task<StageOutcome> PreviewAsync(CommandRun run) => VerifyAsync(run, write: false);

    public override Task<StageOutcome> RunAsync(CommandRun run) => VerifyAsync(run, write: true);

    private static async Task<StageOutcome> VerifyAsync(CommandRun run, bool write) =>
        run.Keep(await new Verify(run.Context, await run.ClusterAsync()).RunAsync(write, run.Progress, run.Cancellation));
}

/// <summary>
/// Checks what a deployment needs, with the task execution role's own rights. Changes nothing but a log stream of its own.
/// </summary>
public sealed class Verify(StageContext context, ProvisionedCluster cluster)
{
    /// <param name="write">False under a dry run: writes neither to the log nor to a repository, and leaves those checks out.</param>
    /// <exception cref="StageException">
    /// A condition does not hold; <see cref="StageException.Evidence"/> is the <see cref="VerifyResult"/>.
    /// </exception>
    public async Task<StageRun<VerifyResult>> RunAsync(bool write, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        progress.Report(new("conditions", "reading"));
        var started = context.Clock.Now;
        var running = await context.DeployedImages.VersionsAsync(cancellation);
        var nodes = running.Count == 0 ? [] : await cluster.NodesAsync(cancellation);
        var client = nodes.Count == 0 ? null : cluster.Connect(await cluster.LoginAsync(ClusterUse.Deploy, cancellation), nodes);
        using var downloads = new HttpClient(new SocketsHttpHandler());
        var reader = new VerifyReader(context.Aws, context.Settings, cluster.Infra, downloads, context.Clock);
        var facts = await reader.ReadAsync(running, client, write, cancellation);
        var result = VerifyResult.Of(facts, VerifyChecks.All, progress, started, context.Clock.Now - started);
        result.Require($"{result.Names(Verdict.Fail).Count()} of {result.Checks.Count} conditions do not hold");
        var (passed, skipped) = (result.Names(Verdict.Pass).Count(), result.Names(Verdict.Skip).Count());
        if (passed == 0) throw new StageException("Verify could check nothing.", $"{Advice.ProvisionInfra}, then Verify");
        var outcome = StageOutcome.Unchanged(
            nameof(Verify),
            $"{passed} conditions hold{(skipped == 0 ? "" : $", {skipped} not checked")}",
            [.. result.Checks.Select(check => (check.Name, $"{check.Mark} {check.Evidence}"))]);
        if (client is not null)
        {
            var accounts = new ClusterAccounts(cluster.Secrets.Store, cluster.Secrets.Names, client);
            outcome = await WideLogins.AddToAsync(outcome, accounts, cancellation);
        }
        return new(outcome, result);
    }
}
