using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Balancer;
using Quorum.Base.Stack.Company;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Finding;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Infra.Export;
using Quorum.Rollout;

namespace Quorum.Base.Stack;

/// <param name="Changes">What was created, changed or removed, for the reports.</param>
internal sealed record ProvisionResult(StageOutcome Outcome, InfraOutputs Outputs, IReadOnlyList<InfraChange> Changes);

/// <summary>Returns the profile's settings, extended with the existing slots and volumes that a stack update must not delete yet.</summary>
/// <param name="present">The stack's outputs, or null if nothing is provisioned. The list of slots is empty if only volumes remain.</param>
internal delegate Task<QuorumSettings> StackKeeping(InfraOutputs? present, CancellationToken cancellation);

/// <summary>
/// Makes the infrastructure match the Pulumi program in <c>infra/</c>. It repairs the Pulumi state, previews the changes, checks that they
/// are safe, and updates the stack if anything differs.
/// </summary>
internal sealed class ProvisionStage(IClock? clock = null, PlanCheck? check = null, StackKeeping? keep = null)
{
    public const string Name = "ProvisionInfra";

    /// <summary>
    /// The maximum number of rounds of fixing the Pulumi state and previewing again. Each round fixes one of three errors: the state lacks
    /// the KMS key, lacks an existing volume, or contains tags that others have added.
    /// </summary>
    private const int MaxCorrectionRounds = 3;

    internal Func<StackClients>? Clients { get; init; }

    /// <summary>Called with a plan that has passed all safety checks, just before the plan is applied.</summary>
    internal PlanCheck? BeforeUpdate { get; init; }

    /// <summary>Checks an externally managed VPC, KMS key or AMI before the cluster first uses it. Null skips this check.</summary>
    internal AccountCompatibility? Compatibility { get; init; }

    /// <summary>Finds the volumes that Quorum has tagged as no longer used by their slots. Null if EC2 is not queried.</summary>
    internal ReplacedVolumes? ReplacedVolumeFinder { get; init; }

    /// <summary>Finds slot volumes that exist in the account but not in the stack. Null if EC2 is not queried.</summary>
    internal SlotVolumes? VolumeFinder { get; init; }

    internal SlotLossCheck SurvivesLossOf { get; init; } = (_, _) => Task.FromResult(false);

    private StackAccess Access => new(clock ?? SystemClock.Instance, Clients) { SharesExport = true };

    /// <exception cref="StageException">A safety check refused the plan, or provisioning failed.</exception>
    public async Task<ProvisionResult> RunAsync(QuorumSettings settings, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        using var stack = await ClusterStack.OpenAsync(Access, settings, canWrite: true, progress, cancellation);
        await stack.RepairAsync(cancellation);
        var replaced = ReplacedVolumeFinder is null ? [] : await ReplacedVolumeFinder.FindInAsync(stack.State.Graph, cancellation);
        await stack.ForgetAsync(replaced, "will be recreated", "the previous resource is kept", cancellation);
        await stack.ForgetAsync(UnmanagedBlock.In(stack.State.Graph, settings.Infra), "forgotten", UnmanagedBlock.Effect, cancellation);

        settings = await SettingsWithKeptSlotsAsync(stack, cancellation);
        await RequireCompatibleAccountAsync(stack, progress, cancellation);
        var plan = await UpdateAndLeaveZoneAsync(stack, settings, progress, cancellation);
        await stack.RecordStateLocationAsync(cancellation);

        var outputs = OutputsReader.Read(stack.State.Graph.Outputs);
        var localReport = await LocalReportAsync(settings, cancellation);
        var outcome = StackMessages.OutcomeOf(plan, outputs, settings.Profile, localReport, stack.Log.AdoptedUrns);
        string[] warnings = [.. plan.Warnings, .. await ForeignRuleWarningsAsync(stack, cancellation)];
        outcome = outcome.With([.. stack.Log.PlannedRows]).Warn(warnings);
        return new(outcome, localReport?.WithLocalAddresses(outputs) ?? outputs, plan.Changes);
    }

    private async Task<StackPlan> UpdateAndLeaveZoneAsync(
        ClusterStack stack, QuorumSettings settings, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var previousSubnets = await PreviousSubnets.ReadAsync(stack, settings, cancellation);
        var plan = await UpdateAsync(stack, previousSubnets.FirstUpdateSettings, progress, cancellation);
        if (await previousSubnets.TryRemoveAsync(Access.Clock))
            plan = plan.CombineWith(await UpdateAsync(stack, settings, progress, cancellation));

        return previousSubnets.AddTo(plan);
    }

    /// <returns>The first plan that passed the safety checks, even if the update was retried. A retry's plan would omit the steps that were
    /// already applied.</returns>
    private async Task<StackPlan> UpdateAsync(
        ClusterStack stack, QuorumSettings settings, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        settings = await KeptGroups.AddFromAccountAsync(settings, stack.State.Graph, stack.Clients.CreateSignedClient, cancellation);
        var preview = new UpdatePreview(stack.Engine, stack.State.Graph, settings.StackConfig(), stack.Log);
        progress.Report(new(settings.Profile, "planning"));
        var plan = await GuardedPlanAsync();
        while (plan.BlockedSteps.Count > 0)
        {
            // Older Pulumi versions stop a preview at a protected resource. Unprotect it, then repeat the preview and the safety checks.
            var unprotected = plan.BlockedSteps;
            await stack.UnprotectAsync(unprotected.Select(step => step.Urn), cancellation);
            plan = await GuardedPlanAsync();
            if (plan.BlockedSteps.Intersect(unprotected).Any()) break;
        }

        if (plan.IsEmpty) return plan;

        if (BeforeUpdate is not null) await BeforeUpdate(plan.Steps, cancellation);
        stack.Log.ReportPlan(plan, "will");
        progress.Report(new(settings.Profile, "updating", Detail: StackMessages.Describe(plan)));
        try
        {
            var refresh = settings.Provision.Refresh && preview.MayRefresh;
            await stack.RunWriteCommandAsync(() => stack.Engine.ApplyAsync(refresh, cancellation), cancellation);
            await stack.ReadAsync(cancellation);
        }
        catch (StackException failure)
        {
            if (!await new UntrackedResources(stack, cancellation).AdoptFailedCreatesAsync(failure)) throw;

            await UpdateAsync(stack, settings, progress, cancellation);
        }

        return plan;

        async Task<StackPlan> GuardedPlanAsync()
        {
            var previewedPlan = await preview.RunAsync(settings.Provision.Refresh, cancellation);
            for (var round = 0; round < MaxCorrectionRounds && await CorrectStateAsync(stack, previewedPlan, cancellation); round++)
            {
                preview = new(stack.Engine, stack.State.Graph, settings.StackConfig(), stack.Log);
                previewedPlan = await preview.RunAsync(settings.Provision.Refresh, cancellation);
            }

            if (!preview.MayRefresh) previewedPlan = await PlanWithoutForeignTagsAsync(stack, previewedPlan, cancellation);

            previewedPlan = await GuardAsync(stack, previewedPlan, settings, cancellation);
            await RequireFreeNamesAsync(stack, previewedPlan, cancellation);
            return await CheckGitHubProviderAsync(stack, previewedPlan, cancellation);
        }
    }

    /// <summary>
    /// Prepares an update that begins to ignore some tags, and therefore cannot refresh the state itself. The state must show what the
    /// account has, except for those tags: Pulumi would delete any of them that a create or a refresh has saved in a resource's outputs.
    /// </summary>
    private static async Task<StackPlan> PlanWithoutForeignTagsAsync(
        ClusterStack stack, StackPlan earlierPlan, CancellationToken cancellation)
    {
        var refresh = new SavedRefresh(stack, cancellation);
        if (stack.Settings.Provision.Refresh) await refresh.RefreshAllAsync();
        else await refresh.ImportAndVerifyAsync(adopted: []);

        var plan = await stack.Engine.PreviewAsync(refresh: false, cancellation);
        return plan with { Drifted = earlierPlan.Drifted };
    }

    private Task RequireFreeNamesAsync(ClusterStack stack, StackPlan plan, CancellationToken cancellation) => VolumeFinder is null
        ? Task.CompletedTask
        : new TakenNames(stack.Clients, stack.Settings, cancellation).RequireFreeAsync(plan.Creates, stack.State.Graph);

    // A preview also works for a role that may not look the names up. The update itself is then refused.
    private async Task<StackPlan> PreviewFreeNamesAsync(ClusterStack stack, StackPlan plan, CancellationToken cancellation)
    {
        try
        {
            await RequireFreeNamesAsync(stack, plan, cancellation);
            return plan;
        }
        catch (StageException failure) when (failure.InnerException is { IsPortFailure: true })
        {
            return plan with { Warnings = [.. plan.Warnings, $"not checked: {failure.Message}"] };
        }
    }

    private async Task<StackPlan> CheckGitHubProviderAsync(ClusterStack stack, StackPlan plan, CancellationToken cancellation)
    {
        if (VolumeFinder is null) return plan;

        var provider = new GitHubProviderCheck(stack.Settings, stack.Clients.CreateSignedClient, cancellation);
        if (await provider.RequireAsync(plan) is not { } warning) return plan;

        // Warn at once, because the update may fail for the same reason.
        stack.Log.Warn(warning);
        return plan with { Warnings = [.. plan.Warnings, warning] };
    }

    internal async Task<StackPlan> PlanAsync(QuorumSettings settings, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        using var stack = await ClusterStack.OpenAsync(Access, settings, canWrite: false, progress, cancellation);
        var readsAccount = settings.Provision.Refresh;
        var untracked = readsAccount ? await new UntrackedResources(stack, cancellation).FindAdoptableAsync() : [];
        untracked.AddRange(Ownership.ImportsNeedingRefresh(stack.State, settings.ClusterName));
        foreach (var untrackedResource in untracked)
            stack.Log.Report(
                untrackedResource.Name,
                "would be adopted",
                $"imported into the stack, if {untrackedResource.Id} exists and belongs to this cluster");

        settings = await SettingsWithKeptSlotsAsync(stack, cancellation);
        settings = readsAccount
            ? await KeptGroups.AddFromAccountAsync(settings, stack.State.Graph, stack.Clients.CreateSignedClient, cancellation)
            : KeptGroups.AddFromState(settings, stack.State.Graph);
        await RequireCompatibleAccountAsync(stack, progress, cancellation);
        progress.Report(new(settings.Profile, stack.State.Exists ? "planning" : "there is no stack yet"));
        var previousSubnets = await PreviousSubnets.ReadAsync(stack, settings, cancellation);
        var plan = await PreviewOnlyAsync(stack, previousSubnets.PreviewSettings.StackConfig(), progress, cancellation);
        foreach (var block in UnmanagedBlock.In(stack.State.Graph, settings.Infra))
        {
            var warning = $"{block.Name} would be forgotten: it leaves the stack, and {UnmanagedBlock.Effect}";
            plan = plan.Without([block.Urn]) with { ChangesState = true, Warnings = [.. plan.Warnings, warning] };
        }

        if (readsAccount) await new LostKey(stack, cancellation).RequireNoneAsync(plan);

        var volumesToAdopt = readsAccount ? await VolumesToAdoptAsync(stack, plan, cancellation) : [];
        plan = new GuessedImports(stack).AddTo(plan).WithImports([.. volumesToAdopt, .. stack.State.WronglySuperseded]);
        plan = await GuardAsync(stack, plan, settings, cancellation);
        if (readsAccount) plan = await PreviewFreeNamesAsync(stack, plan, cancellation);
        if (readsAccount) plan = await CheckGitHubProviderAsync(stack, plan, cancellation);

        plan = previousSubnets.AddToPreview(plan);
        stack.Log.ReportPlan(plan, "would");
        return readsAccount ? plan with { Warnings = [.. plan.Warnings, .. await ForeignRuleWarningsAsync(stack, cancellation)] } : plan;
    }

    /// <summary>Reads the outputs of the existing infrastructure without changing anything, for a later stage that runs alone.</summary>
    /// <exception cref="StageException">Nothing is provisioned yet.</exception>
    public async Task<InfraOutputs> ReadOutputsAsync(QuorumSettings settings, CancellationToken cancellation)
    {
        var stack = await ReadAsync(settings, cancellation);
        var outputs = StackSlots.ClusterOf(stack.Graph) ?? throw StackMessages.NoCluster(stack, settings);
        if (await LocalReportAsync(settings, cancellation) is not { } localReport) return outputs;

        outputs = localReport.WithLocalAddresses(outputs);
        var slotsWithoutInstance = outputs.Slots.Where(slot => slot.Address is null).Select(slot => slot.Name).ToList();
        return slotsWithoutInstance.Count > 0
            ? throw new StageException($"The embedded AWS has no instance of {Words.List(slotsWithoutInstance)}.", Advice.ProvisionInfra)
            : outputs;
    }

    /// <summary>
    /// Returns the outputs of the last update, without the slots' addresses. The embedded AWS does not have to be running.
    /// </summary>
    /// <returns>Null when nothing is provisioned.</returns>
    public async Task<InfraOutputs?> FindOutputsAsync(QuorumSettings settings, CancellationToken cancellation) =>
        StackSlots.ClusterOf((await ReadAsync(settings, cancellation)).Graph);

    internal async Task<StackState> ReadAsync(QuorumSettings settings, CancellationToken cancellation)
    {
        using var stack = await ClusterStack.OpenAsync(Access, settings, canWrite: false, progress: null, cancellation);
        return stack.State;
    }

    private static async Task<StackPlan> PreviewOnlyAsync(
        ClusterStack stack, InfraConfig config, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        // Pulumi cannot preview a stack that does not exist, and a dry run must not create the stack.
        var (profile, refresh) = (stack.Settings.Profile, stack.Settings.Provision.Refresh);
        if (!stack.State.Exists) return StackPlan.Between(null, ResourceGraph.Parse(await GraphExport.ExportAsync(config, profile)));

        var preview = new UpdatePreview(stack.Engine, stack.State.Graph, config, stack.Log);
        try
        {
            return await preview.RunAsync(refresh, cancellation);
        }
        catch (StackException refused) when (refresh && IsUnreadable(refused))
        {
            progress.Report(new(profile, "planning from Pulumi's saved state", Detail: "your credentials cannot read all live resources"));
            return await preview.RunAsync(refresh: false, cancellation);
        }

        bool IsUnreadable(StackException failure) =>
            failure.IsAccessDenied || new GuessedImports(stack).All.Exists(failure.IsAbout);
    }

    private async Task RequireCompatibleAccountAsync(ClusterStack stack, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        if (Compatibility is not null) await Compatibility.RequireAsync(stack.State.Graph, progress, cancellation);
    }

    private async Task<QuorumSettings> SettingsWithKeptSlotsAsync(ClusterStack stack, CancellationToken cancellation)
    {
        if (keep is null) return stack.Settings;

        var extendedSettings = await keep(StackSlots.Of(stack.State.Graph), cancellation);
        return extendedSettings with { Provision = stack.Settings.Provision with { Allow = extendedSettings.Provision.Allow } };
    }

    /// <summary>
    /// Corrects one kind of state error that the preview has revealed. The KMS key is corrected first, because the volumes refer to it.
    /// </summary>
    /// <returns>True if the state was changed, so that a new preview is needed.</returns>
    private async Task<bool> CorrectStateAsync(ClusterStack stack, StackPlan plan, CancellationToken cancellation)
    {
        var key = await new LostKey(stack, cancellation).FindAsync(plan);
        var adopted = key is null ? await VolumesToAdoptAsync(stack, plan, cancellation) : [key];
        if (adopted.Count > 0)
        {
            await new SavedRefresh(stack, cancellation).ImportAndVerifyAsync(adopted);
            return true;
        }

        var tags = SavedTags.ForeignKeys(stack.State.Graph, plan, stack.Settings.Infra);
        if (tags.Count > 0) await stack.EditStateAsync(new() { TagsToForget = tags }, cancellation);
        return tags.Count > 0;
    }

    private async Task<List<GraphResource>> VolumesToAdoptAsync(ClusterStack stack, StackPlan plan, CancellationToken cancellation)
    {
        stack.Log.ReportMissing(plan.MissingResources);
        return VolumeFinder is null || !stack.State.Exists ? [] : await VolumeFinder.FindVolumesToAdoptAsync(plan, cancellation);
    }

    private async Task<IReadOnlyList<string>> ForeignRuleWarningsAsync(ClusterStack stack, CancellationToken cancellation) =>
        VolumeFinder is null ? [] : await ForeignRules.WarningsAsync(stack.Clients.Ec2, stack.State.Graph, cancellation);

    /// <returns>The plan, with a warning for each loss of data.</returns>
    private async Task<StackPlan> GuardAsync(ClusterStack stack, StackPlan plan, QuorumSettings settings, CancellationToken cancellation)
    {
        // Report data loss immediately. This run may fail before it prints its summary, and the next run may no longer detect the loss.
        var recreated = plan.Creates.Select(create => stack.Log.MissingResources.GetValueOrDefault(create.Urn)).OfType<GraphResource>();
        var losses = await LostData.DescribeAsync([.. recreated], settings.Region, SurvivesLossOf, cancellation);
        foreach (var loss in losses) stack.Log.Warn(loss);

        plan = plan with { Warnings = [.. plan.Warnings, .. losses] };
        SupersededVolumes.Require(plan, stack.State.Graph, settings);
        if (check is not null) await check(plan.Steps, cancellation);
        TrustedBranch.Require(plan, stack.State.Graph, settings);
        UpdateGuards.Require(plan, stack.State.Graph, settings);
        if (VolumeFinder is null || !stack.State.Exists || !settings.Provision.Refresh) return plan;

        var duplicates = new DuplicateVolumes(stack.Clients.Ec2, settings, cancellation);
        return plan with { Warnings = [.. plan.Warnings, .. await duplicates.CheckAsync(stack.State.Graph)] };
    }

    private async Task<EmbeddedAccount.Report?> LocalReportAsync(QuorumSettings settings, CancellationToken cancellation)
    {
        if (settings.Cloud != CloudKind.Local) return null;

        using var account = Access.EmbeddedAccountOf(settings);
        return await account.ReadReportAsync(cancellation);
    }
}
