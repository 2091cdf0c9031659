using Amazon.SecurityToken.Model;
using Pulumi.Automation;
using Quorum.Aws;
using Quorum.Foundation;
using Quorum.Provisioning;
using Quorum.Roll;
using Quorum.Secrets;
using Quorum.Settings;

namespace Quorum.Pipeline;

/// <summary>The third stage.</summary>
internal sealed record ProvisionInfraCommand : Command
{
    public override Effect Effect => Effect.ChangesStack;

    public override async Task<StageOutcome> PreviewAsync(CommandRun run) =>
        run.Keep(await new ProvisionInfra(run.Context).PreviewAsync(run.Progress, run.Cancellation));

    public override async Task<StageOutcome> RunAsync(CommandRun run) =>
        run.Keep(await new ProvisionInfra(run.Context).RunAsync(run.Progress, run.Cancellation));
}

/// <param name="Changes">What was made, changed or removed, for the report.</param>
public sealed record ProvisionedInfra(ProvisionedCluster Cluster, IReadOnlyList<InfraChange> Changes);

/// <summary>Applies <c>infra/</c>, then makes the certificates and passwords that the first task definition names.</summary>
public sealed class ProvisionInfra(StageContext context)
{
    public async Task<StageRun<ProvisionedInfra>> RunAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        await using var change = await context.BeginChangeAsync(progress, cancellation);
        var guard = new SlotGuard(context);
        var result = await UpdateStackAsync(guard, new LeavingSlots(context).CheckAndKeepAsync, progress, cancellation);
        await guard.DeleteServicesAsync(cancellation);
        var cluster = new ProvisionedCluster(context, result.Outputs);
        var account = await context.RequireAccountAsync(progress, cancellation);
        var outcome = await SecureAsync(result.Outcome.With(account), cluster, progress, cancellation);
        outcome = await ChooseHttpsAsync(outcome, cluster, cancellation);
        outcome = await ForgetDeadInstancesAsync(outcome, cancellation);
        outcome = await new SlotsWithoutInstance(context, result.Outputs).WarnAsync(outcome, cancellation);
        await SlotGuard.LiftExclusionAsync(cluster, guard.Gone, cancellation);
        if (result.Outputs.Slots.Count(slot => slot.Leaving) is > 0 and var leaving)
            outcome = outcome with { Summary = $"{outcome.Summary}; {Words.Count(leaving, "slot")} left for RollService to drain" };
        return new(outcome, new(cluster, result.Changes));
    }

    public async Task<StageRun<IReadOnlyList<InfraChange>>> PreviewAsync(
        IProgress<StageProgress> progress,
        CancellationToken cancellation)
    {
        await context.RequireAccountOnAwsAsync(progress, cancellation);
        var down = await LocalUp.IsNeededAsync(context, cancellation);
        var leaving = new LeavingSlots(context);
        var stage = down
            ? new ProvisionStage(context.Clock, keep: leaving.KeepUnaskedAsync)
            : new ProvisionStage(context.Clock, check: new SlotGuard(context).RequireAsync, keep: leaving.CheckAndKeepAsync);
        var changes = await stage.PreviewAsync(context.Settings, progress, cancellation);
        var addresses = changes.Count(change => change is { Change: "create", Type: AddressQuota.Type });
        await RequireAddressesAsync(addresses, progress, cancellation);
        var kinds = string.Join(", ", changes.GroupBy(change => change.Change).Select(group => $"{group.Key} {group.Count()}"));
        var outcome = changes.Count == 0
            ? StageOutcome.Unchanged(ProvisionStage.Name, "nothing to change")
            : StageOutcome.Planned(ProvisionStage.Name, $"would {kinds} of the resources");
        return new(outcome, changes);
    }

    /// <summary>The caller holds the cluster's lock.</summary>
    internal async Task<ProvisionResult> UpdateStackAsync(
        SlotGuard guard, StackKeeping keep, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var options = context.Settings.Provision with { AsDeployRole = await IsDeployRoleAsync(cancellation) };
        var stage = new ProvisionStage(context.Clock, check: CheckAsync, keep: keep);
        context.IsUpdatingTheStack = true;
        try
        {
            return await stage.RunAsync(context.Settings with { Provision = options }, progress, cancellation);
        }
        finally
        {
            context.IsUpdatingTheStack = false;
        }

        async Task CheckAsync(IReadOnlyCollection<PlannedStep> plan, CancellationToken token)
        {
            await guard.RequireAsync(plan, token);
            var addresses = plan.Count(step => step is { Operation: OperationType.Create, Type: AddressQuota.Type });
            await RequireAddressesAsync(addresses, progress, token);
            if (!plan.Any(step => step is { Operation: OperationType.Delete, Name: "sg-kibana" })) return;
            // The other guards come later, and a plan that they stop must have changed nothing.
            DriftGuard.Require(plan, options.Allow);
            if (options.AsDeployRole) DriftGuard.RequireNothingByHand(plan, context.Settings.Profile);
            progress.Report(new("kibana", "stopping"));
            await new KibanaService(context.Aws.Ecs, context.Settings.EcsClusterName, context.Clock).DeleteAsync(token);
        }
    }

    // The local profile has an account to itself.
    private Task RequireAddressesAsync(int needed, IProgress<StageProgress> progress, CancellationToken cancellation) =>
        context.Settings.Cloud == CloudKind.Aws
            ? new AddressQuota(context.Aws.Ec2, context.Settings.Region).RequireAsync(needed, progress, cancellation)
            : Task.CompletedTask;

    // The roll does not mind them, so a role without the right goes on.
    private Task<StageOutcome> ForgetDeadInstancesAsync(StageOutcome outcome, CancellationToken cancellation) => AwsFailures.OrElse(
        refused => outcome.With(StageOutcome.Warning, $"dead instances may still be registered with ECS: {refused.Message}"),
        async () => await new SilentInstances(context).DeregisterDeadAsync(cancellation) is [_, ..] dead
            ? outcome with { Result = StageResult.Changed, Summary = $"{outcome.Summary}; deregistered {string.Join(", ", dead)}" }
            : outcome);

    private async Task<bool> IsDeployRoleAsync(CancellationToken cancellation)
    {
        if (context.Settings.Cloud != CloudKind.Aws) return false;
        var role = context.Settings.Infra.RoleName("deploy");
        var caller = await context.Aws.Sts.GetCallerIdentityAsync(new GetCallerIdentityRequest(), cancellation);
        return caller.Arn.Contains($":assumed-role/{role}/", StringComparison.Ordinal);
    }

    private async Task<StageOutcome> ChooseHttpsAsync(StageOutcome outcome, ProvisionedCluster cluster, CancellationToken cancellation)
    {
        var source = context.Settings.Infra.HttpsCertificate;
        if (await cluster.Secrets.Material.StateAsync(cancellation) is null)
            return source.Length == 0 ? outcome : outcome.With(StageOutcome.Warning, "httpsCertificate is ignored: the cluster has no TLS");
        var choice = new HttpsChoice(cluster.Secrets.Store, cluster.Secrets.Names, cluster.Infra, context.Clock);
        return await choice.ApplyAsync(source, context.Settings.ClientsRestarted, cancellation) switch
        {
            HttpsChange.Switched => outcome with
            {
                Result = StageResult.Changed,
                Summary = $"{outcome.Summary}; port 9200 gets the certificate {(source.Length == 0 ? "of the cluster" : $"in {source}")}",
            },
            HttpsChange.WaitsForClients => outcome.With(
                StageOutcome.Warning, "port 9200 keeps its certificate: running applications may not know the next one's CA") with
            {
                Next = [.. outcome.Next, $"restart the applications, then {Advice.Deploy.With("--clients-restarted")}"],
            },
            _ => outcome,
        };
    }

    private async Task<StageOutcome> SecureAsync(
        StageOutcome outcome, ProvisionedCluster cluster, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var settings = context.Settings;
        var material = cluster.Secrets.Material;
        var testImage =
            settings.LocalRuntime == "containers" && settings.BaseImage.StartsWith(QuorumSettings.TestImages, StringComparison.Ordinal);
        var hasMaterial = await material.StateAsync(cancellation) is not null;
        var choice = SecurityChoice.Decide(
            new(settings.Security == "on", settings.Cloud, hasMaterial, await cluster.HasFormedAsync(cancellation), !testImage));
        progress.Report(new("security", choice.On ? "on" : "off", Detail: choice.Why));
        if (!choice.On) return outcome.With("security", choice.Why);

        var made = await material.EnsureAsync(cancellation);
        if (made.Count > 0)
        {
            var where = $"{made.Count} parameters below {cluster.Infra.ParameterPath} and /quorum-ca/{cluster.Infra.ClusterName}";
            progress.Report(new("security", "made", Detail: where));
        }
        var missing = await material.MissingNameAsync(cancellation);
        var changed = made.Count > 0 && outcome.Result == StageResult.Unchanged;
        return outcome.With("security", choice.Why).With("secrets made", $"{made.Count}") with
        {
            Result = changed ? StageResult.Changed : outcome.Result,
            Next = missing is null
                ? outcome.Next
                : [.. outcome.Next, $"Clients that check the name {missing} refuse the certificates; {Advice.RotateSecrets} renews them"],
        };
    }
}
