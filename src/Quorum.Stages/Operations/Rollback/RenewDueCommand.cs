using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Running;
using Quorum.Features.Certificates;
using Quorum.Features.Declarations;
using Quorum.Features.History;
using Quorum.Features.Secrets;
using Quorum.Features.Status;
using Quorum.Foundation;
using Quorum.Operations.Roll;

namespace Quorum.Operations.Rollback;

/// <summary>
/// Renews the certificates that expire soon, by rolling the nodes with their current configuration. Nothing from the checkout is deployed,
/// except that the workflows' renewal job also disables the people whom it has removed from <c>users.yml</c>.
/// </summary>
internal sealed record RenewDueCommand : Command
{
    private const string DisablesPeopleVariable = "QUORUM_WORKFLOW_DISABLES_PEOPLE";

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
        if (IsForADeployment || RunEnvironment.Get(DisablesPeopleVariable) != "true") return await RenewAsync(run, cluster);

        // People come first, because a roll can take hours. Their failure is reported last, so that it never stops the renewal.
        var disabling = DisableRemovedPeopleAsync(run, cluster);
        await ((Task)disabling).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        run.Cancellation.ThrowIfCancellationRequested();

        var outcome = await RenewAsync(run, cluster);
        var leavers = await FindLeaversAsync(cluster, run.Cancellation);
        var whoRemains = leavers is { Names: not [] } ? leavers.IssueText : "removed people may still log in";
        var disabled = await StepFailedException.WrapFailureAsync($"{outcome.Summary}, but {whoRemains}", disabling);
        if (leavers is not { Names: [] })
            throw new StageException($"{outcome.Summary}, but {whoRemains}", $"deploy the main branch: {Advice.Deploy}");

        if (disabled is []) return outcome;

        return outcome with { Result = StageResult.Changed, Summary = $"{outcome.Summary}; {string.Join("; ", disabled)}" };
    }

    /// <returns>Null if the users or <c>users.yml</c> cannot be read.</returns>
    private static async Task<Leavers?> FindLeaversAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        try
        {
            return await Leavers.FindAsync(cluster, cancellation);
        }
        catch (Exception failure) when (failure.IsClusterFailure)
        {
            return null;
        }
    }

    /// <summary>Leaves a removed program alone, because its removal has not passed staging and could cause an outage.</summary>
    private static async Task<IReadOnlyList<Change>> DisableRemovedPeopleAsync(CommandRun run, ProvisionedCluster cluster)
    {
        var unusable = CheckoutReview.Of(run.Context).DescribeMissing(SourceFolders.All(run.Settings))
            ?? Problem.OfRefused(() => _ = run.Context.Desired.Users);
        if (unusable is not null)
            throw new StageException($"no login was disabled, because this checkout cannot be deployed: {unusable.What}", unusable.Remedy);

        var guard = new RemovalGuard(run.Context, confirm: null);
        return await guard.DisableRemovedPeopleAsync(cluster, run.Progress, run.Cancellation);
    }

    private async Task<StageOutcome> RenewAsync(CommandRun run, ProvisionedCluster cluster)
    {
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
        var (outcome, rolled) = await (withSecrets ? running.RollAsync(run, Name) : RollRenewedAsync());
        run.Results.Roll.Last = rolled;
        return outcome;

        async Task<StageRun<RolledCluster>> RollRenewedAsync()
        {
            var goal = await running.RenewedGoalAsync(run.Cancellation);
            return await ProvedRoll.RunStepAsync(run, cluster, Name, goal);
        }
    }
}
