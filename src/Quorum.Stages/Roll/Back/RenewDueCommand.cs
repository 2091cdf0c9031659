using Quorum.Certificates;
using Quorum.Cluster;
using Quorum.Cluster.Deployments;
using Quorum.Foundation;
using Quorum.History;
using Quorum.Pipeline;
using Quorum.Running;
using Quorum.Secrets;
using Quorum.Status;

namespace Quorum.Roll.Back;

/// <summary>
/// Renews the certificates that expire soon, by rolling the nodes with their current configuration. Nothing from the checkout is deployed.
/// </summary>
internal sealed record RenewDueCommand : Command
{
    public override Effect Effect => Effect.ChangesCluster;

    public override bool RestartsNodes => true;

    /// <summary>
    /// True if a CI job runs this command in place of a Deploy that was refused. On nodes that were rolled back, the command then also
    /// delivers newly stored secure settings, as that Deploy would have done.
    /// </summary>
    public bool IsForADeployment { get; init; }

    private StageOutcome NothingDue => StageOutcome.Unchanged(Name, "no node's certificate is due for renewal");

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        var renewal = cluster.Renewal(run.Progress);
        await renewal.RequireNoneExpiredAsync(run.Cancellation);

        var httpsChange = await RenewHttpsAsync(run, cluster);
        var renewed = await renewal.RenewWhatIsDueAsync(run.Settings.ClientsRestarted, run.Cancellation);
        var isDue = !renewed.LacksCaKey && await cluster.Certificates.ReadAsync(run.Cancellation) is { AreNodesDue: true };
        var hasNewSecrets = IsForADeployment && await HasNewSecretsAsync(cluster, run.Cancellation);
        var needsRoll = isDue || hasNewSecrets || httpsChange == HttpsChange.Switched || run.Work.Resumed is not null;
        var outcome = renewed.AddTo(needsRoll ? await RollAsync(run, cluster, hasNewSecrets) : NothingDue);
        if (httpsChange != HttpsChange.WaitsForClients) return outcome;

        return outcome
            .Warn("the nodes keep their current HTTPS certificate, because running applications may not trust the new certificate's CA yet")
            .Advising($"restart the applications, so that they load the new CA from the SSM parameter ca-certificate, "
                + $"then run {Advice.To(Name).With("--clients-restarted")}");
    }

    public override async Task<StageOutcome> PreviewAsync(CommandRun run)
    {
        var expiryDates = await (await run.ClusterAsync()).Certificates.ReadAsync(run.Cancellation);
        if (expiryDates?.RefusalIfExpired() is { } refusal) throw refusal;

        var steps = expiryDates?.PlanLines(restartsSlots: expiryDates.AreNodesDue).ToList() ?? [];
        return steps is [] ? NothingDue : StageOutcome.Planned(Name, $"would {Words.List(steps)}");
    }

    /// <summary>
    /// Reads the team's own HTTPS certificate from SSM again and applies it. The team renews that certificate by overwriting its SSM
    /// parameter, so the parameter may have changed since the last deployment.
    /// </summary>
    private static async Task<HttpsChange> RenewHttpsAsync(CommandRun run, ProvisionedCluster cluster)
    {
        if (await cluster.Certificates.ReadAsync(run.Cancellation) is not { State.Https: not null }) return HttpsChange.None;

        var (deployed, history) = await run.Context.Deployed.ReadRecordAsync(run.Cancellation);
        using var pastConfigurations = new PastConfigurations(run.Settings);
        var stack = pastConfigurations.ManifestOf(deployed.Stack, history, earlier => earlier.Stack);
        if (stack?[Configuration.HttpsCertificateItem] is not [_, ..] source) return HttpsChange.None;

        var choice = new HttpsChoice(cluster.Secrets.Store, cluster.Secrets.Names, cluster.Infra, run.Context.Clock);
        var change = await choice.ApplyAsync(source, run.Settings.ClientsRestarted, run.Cancellation);
        cluster.ForgetLogins();
        return change;
    }

    private static async Task<bool> HasNewSecretsAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        var deployed = await cluster.Context.Deployed.ReadAsync(cancellation);
        if (deployed is not { Rejected: not null, IsRollingBack: false, IsPartlyRolled: false }) return false;

        return (await new RunningRevisions(cluster).ChangedSecretsAsync(cancellation)).Count > 0;
    }

    private async Task<StageOutcome> RollAsync(CommandRun run, ProvisionedCluster cluster, bool withSecrets)
    {
        await LostParameterAdvice.RequireCurrentRevisionParametersAsync(run.Context, run.Cancellation);
        await new ShapeChange(run.Context, cluster).RequireFinishedAsync(run.Cancellation);

        var running = new RunningRevisions(cluster);
        var (outcome, rolled) = await (withSecrets ? running.RollAsync(run, Name) : RenewAsync());
        run.Results.Store(rolled);
        return outcome;

        async Task<StageRun<RolledCluster>> RenewAsync()
        {
            var goal = await running.RenewedGoalAsync(run.Cancellation);
            var roll = new ProvedRoll(run.Context, cluster);
            return await roll.RunAsync(Name, goal, RollPolicies.For(run.Settings), run.Progress, run.Cancellation);
        }
    }
}
