using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Features.Certificates;
using Quorum.Features.History;
using Quorum.Features.Verification;
using Quorum.Foundation;
using Quorum.Operations.Roll;
using Quorum.Pipeline.Plan.Guards;

namespace Quorum.Pipeline.ProvisionInfra;

/// <summary>Runs the Pulumi program in <c>infra/</c>, then creates the nodes' certificates and passwords.</summary>
/// <param name="Confirm">The value of <c>--confirm</c>. Passing the cluster's name lets an outdated checkout undo newer
/// deployments.</param>
internal sealed record ProvisionInfraCommand(string? Confirm = null) : Command
{
    public override Effect Effect => Effect.ChangesStack;

    public override string DeployTarget => Name;

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        var context = run.Context;
        await AllGuards.RequireAsync(new(run) { RemovalGuard = new(context, Confirm) }, GuardPoint.Provision);
        var restored = await new ParameterRepair(context, run.Progress).RunAsync(run.Cancellation);

        var guard = new SlotGuard(context);
        var update = new StackUpdate(context, run.Progress) { IsPartOfDeployment = true };
        var result = await update.RunAsync(guard, new LeavingSlots(context).CheckedSettingsAsync, run.Cancellation);
        await guard.DeleteServicesAsync(run.Cancellation);

        // An update without changes has recorded no step yet, but its commit is deployed too.
        await context.Journal.BeginStackAsync(context.Desired.Stack, context.Desired.Slots, run.Cancellation);
        await context.Journal.FinishStackAsync(run.Cancellation);

        var cluster = new ProvisionedCluster(context, result.Outputs);
        var outcome = result.Outcome.With(await context.CheckAccountAsync(run.Progress, run.Cancellation));
        if (restored.Count > 0) outcome = AsChanged(outcome, $"restored {Words.List(restored)}");
        outcome = await EnsureSecurityAsync(run, cluster, outcome);
        outcome = await ChooseHttpsAsync(run, cluster, outcome);
        outcome = await DeregisterDeadInstancesAsync(run, outcome);
        outcome = await new SlotsWithoutInstance(context, result.Outputs).WarnAsync(outcome, run.Cancellation);
        await SlotGuard.LiftExclusionAsync(cluster, guard.Gone, run.Cancellation);

        run.Results.Cluster.Updated = cluster;
        run.Results.Cluster.StackChanges = result.Changes;
        run.Results.Cluster.IncludesTheStack = true;

        var leavingCount = result.Outputs.Slots.Count(slot => slot.Leaving);
        if (leavingCount == 0) return outcome;
        var summary = $"{outcome.Summary}; {Words.Count(leavingCount, "slot")} to be drained later by RollService";
        return outcome with { Summary = summary };
    }

    public override async Task<StageOutcome> PreviewAsync(CommandRun run)
    {
        var guarded = new GuardedRun(run) { IsPreview = true, RemovalGuard = new(run.Context, Confirm) { IsPreview = true } };
        await AllGuards.RequireAsync(guarded, GuardPoint.Provision);

        (var outcome, run.Results.Cluster.StackChanges) = StackUpdate.Preview(await guarded.StackPlanAsync());
        run.Results.Cluster.IncludesTheStack = true;
        return guarded.AddTo(outcome);
    }

    private static async Task<StageOutcome> EnsureSecurityAsync(
        CommandRun run, ProvisionedCluster cluster, StageOutcome outcome)
    {
        var choice = await ChooseSecurityAsync(run, cluster);
        run.Progress.Report(new("security", choice.On ? "on" : "off", Detail: choice.Why));
        outcome = outcome.With("security", choice.Why);
        if (!choice.On) return outcome;

        var material = cluster.Secrets.Material;
        var created = await material.EnsureAsync(run.Cancellation);
        outcome = outcome.With("secrets made", $"{created.Count}");
        if (created.Count > 0)
        {
            var folders = $"{cluster.Infra.ParameterPath} and /quorum-ca/{cluster.Infra.ClusterName}";
            run.Progress.Report(new("security", "created", Detail: $"{Words.Count(created.Count, "parameter")} below {folders}"));
            if (outcome.Result == StageResult.Unchanged) outcome = outcome with { Result = StageResult.Changed };
        }

        await cluster.Renewal(run.Progress).CorrectDatesAsync(run.Cancellation);

        var missingHostName = await material.MissingNameAsync(run.Cancellation);
        if (missingHostName is null) return outcome;
        return outcome.Advising(
            $"The certificates lack the host name {missingHostName}, so clients that use this name fail TLS verification; "
                + $"to reissue the certificates, run {Advice.RotateSecrets}");
    }

    private static async Task<SecurityChoice> ChooseSecurityAsync(CommandRun run, ProvisionedCluster cluster)
    {
        var settings = run.Settings;
        var isImageWithoutSecurity = settings.LocalRuntime == "containers"
            && settings.BaseImage.StartsWith(QuorumSettings.TestImages, StringComparison.Ordinal);
        var hasMaterial = await cluster.Secrets.Material.StateAsync(run.Cancellation) is not null;
        var hasFormed = await cluster.HasFormedAsync(run.Cancellation);

        var isWanted = settings.Security == "on";
        return SecurityChoice.Decide(
            new(isWanted, settings.Cloud, hasMaterial, hasFormed, !isImageWithoutSecurity) { Path = settings.ParameterPath });
    }

    private static async Task<StageOutcome> ChooseHttpsAsync(
        CommandRun run, ProvisionedCluster cluster, StageOutcome outcome)
    {
        var source = run.Settings.Infra.HttpsCertificate;
        var hasTls = await cluster.Secrets.Material.StateAsync(run.Cancellation) is not null;
        if (!hasTls && source.Length == 0) return outcome;
        if (!hasTls) return outcome.Warn("httpsCertificate is ignored: the cluster has no TLS");

        var change = await cluster.Secrets.Https.ApplyAsync(source, run.Settings.ClientsRestarted, run.Cancellation);
        var origin = source.Length == 0 ? "issued by the cluster's CA" : $"in {source}";
        const string postponedWarning = "the nodes keep their current HTTPS certificate for now, "
            + "because applications load the new CA certificate from SSM only when they start";
        return change switch
        {
            HttpsChange.Switched => AsChanged(outcome, $"port 9200 gets the certificate {origin}"),
            HttpsChange.WaitsForClients => outcome
                .Warn(postponedWarning)
                .Advising($"restart the applications, then run {Advice.Deploy.With("--clients-restarted")}"),
            _ => outcome,
        };
    }

    // Terminated instances do not affect a roll, so a missing permission to deregister them is only a warning.
    private static Task<StageOutcome> DeregisterDeadInstancesAsync(CommandRun run, StageOutcome outcome)
    {
        const string warning = "terminated instances may still be registered with ECS";
        return AwsFailures.OrElse(
            refused => outcome.Warn($"{warning}: {refused.Message}"), DeregisterAsync);

        async Task<StageOutcome> DeregisterAsync()
        {
            var dead = await new DisconnectedInstances(run.Context).DeregisterDeadAsync(run.Cancellation);
            return dead is [] ? outcome : AsChanged(outcome, $"deregistered {Words.List(dead)}");
        }
    }

    private static StageOutcome AsChanged(StageOutcome outcome, string what) =>
        outcome with { Result = StageResult.Changed, Summary = $"{outcome.Summary}; {what}" };
}
