using Amazon.Runtime;
using Quorum.Features.Certificates;
using Quorum.Foundation;
using Quorum.LocalCloud.Iam;

namespace Quorum.Testing;

// Helpers for scenarios that span months of virtual time.
internal sealed partial class Lab
{
    /// <summary>
    /// Advances an in-memory lab's clock in one jump, while every node keeps running. Events that were scheduled for the skipped period run
    /// once, after the jump.
    /// </summary>
    public async Task AdvanceTimeAsync(TimeSpan time)
    {
        _timeout.Dispose();
        World.Do(() => World.Queue.Leap(time));
        _machine!.Clock.JumpForward(time);
        _timeout = new(ScenarioLimit, Clock.Timers());

        // The nightly snapshot and the alarms catch up.
        await Clock.Delay(SettleTime, Cancellation);
    }

    /// <summary>Stores backdated certificates in SSM that expire after the specified time. No node is restarted.</summary>
    /// <returns>The certificates' expiry time.</returns>
    public Task<DateTimeOffset> AgeCertificatesAsync(TimeSpan remainingValidity) => OnClusterAsync(async cluster =>
    {
        var pastClock = new PastClock(Clock, CertificateAuthority.NodeValidity - remainingValidity);
        var material = new ClusterMaterial(cluster.Secrets.Store, cluster.Secrets.Names, cluster.Infra, pastClock);
        var state = await material.StateAsync(Cancellation);
        return (await material.SignAgainAsync(state!, Cancellation)).Ends;
    });

    /// <summary>
    /// Runs a command in an in-memory lab with a workflow's IAM role. The cluster needs the option <c>gitHubRepository</c>.
    /// </summary>
    /// <param name="role"><c>deploy</c> or <c>nightly</c>.</param>
    public Task<LabRun> RunAsAsync(string role, string command)
    {
        var name = Settings.Infra.RoleName(role);
        var arn = $"arn:aws:sts::{Settings.AccountId}:assumed-role/{name}/GitHubActions";
        var id = $"ASIA{role.ToUpperInvariant()}{Clock.Now.ToUnixTimeMilliseconds()}";
        var session = new Session(id, name, arn, "AROAWORKFLOW:GitHubActions", Clock.Now.AddHours(1), "its key", "its-token");
        World.Do(() => World.Get<Sessions>().Add(session));

        var keys = new SessionAWSCredentials(session.AccessKeyId, session.Secret, session.Token);
        return RunAsync(PrintedAdvice.SplitArguments(command), new() { Role = keys });
    }

    private sealed class PastClock(IClock clock, TimeSpan offset) : IClock
    {
        public DateTimeOffset Now => clock.Now - offset;

        public Task Delay(TimeSpan time, CancellationToken cancellation) => clock.Delay(time, cancellation);
    }
}
