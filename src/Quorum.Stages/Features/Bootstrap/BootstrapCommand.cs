using Quorum.Base.Input.Settings;
using Quorum.Base.Input.Text;
using Quorum.Base.Running;
using Quorum.Base.Stack;
using Quorum.Features.Verification;
using Quorum.Foundation;

namespace Quorum.Features.Bootstrap;

/// <summary>
/// Prepares an AWS account and a profile for a cluster's first deployment. For a cluster that exists, it only prints GitHub's variables.
/// </summary>
/// <param name="Confirm">The cluster's name, which confirms the setup without an interactive prompt.</param>
internal sealed record BootstrapCommand(string? Confirm) : Command
{
    public bool IsOnlyTarget { get; init; } = true;

    public override Effect Effect => Effect.ChangesThisMachine;

    public override string Example => "--profile staging --deploy-region eu-central-1";

    public override void Check()
    {
        if (!IsOnlyTarget) throw new InputException([new("Target", Name, "expected no other target, which would miss the new values")]);
    }

    public override Task<StageOutcome> PreviewAsync(CommandRun run) => SetUpAsync(run, run.Settings, write: false);

    public override Task<StageOutcome> RunAsync(CommandRun run) => SetUpAsync(run, run.Settings, write: true);

    /// <param name="confirmed">The plan that the user has just confirmed at the prompt.</param>
    private async Task<StageOutcome> SetUpAsync(CommandRun run, QuorumSettings given, bool write, SetupPlan? confirmed = null)
    {
        if (given.Cloud == CloudKind.Local)
            return StageOutcome.Unchanged(Name, "the embedded AWS needs no setup; to set an account up, name its profile with --profile");

        var profile = new ProfileFile(given.Root, given.Profile);
        RequireAgreementWith(profile, given);
        await RequireNoClusterInProfilesRegionAsync(run, profile);
        var (settings, caller) = await IdentifyAsync(run, given);
        if (await ClusterExistsAsync(run.Context, run.Cancellation)) return await new GitHubVariables(run, settings.Infra).PrintAsync();

        if (confirmed is null) run.Output.Say($"Account {settings.AccountId}, region {settings.Region}, as {caller}");
        var plan = await new SetupPlanner(run, settings, profile).PlanAsync();
        var summary = plan.Warnings is []
            ? "the account and the profile are ready"
            : $"the profile is filled in, with {Words.Count(plan.Warnings.Count, "warning")}";
        if (plan.Steps is []) return StageOutcome.Unchanged(Name, summary).Warn(plan.Warnings).Advising(Advice.Deploy);

        if (confirmed?.Descriptions.SequenceEqual(plan.Descriptions) != true)
        {
            if (confirmed is not null) run.Output.Say("The account or the files have changed in the meantime. These changes remain:");
            foreach (var description in plan.Descriptions) run.Output.Say($"  + {description}");
            if (!write) return StageOutcome.Planned(Name, $"would make {Words.Count(plan.Steps.Count, "change")}").Warn(plan.Warnings);

            if (!settings.Consent.Confirms(Confirm ?? run.Output.Ask($"Type {settings.ClusterName} to confirm: ")))
                throw new StageException("Nothing was changed: confirm with the cluster's name.", settings.Consent.CommandWithConfirm);

            // The answer may have taken long, so the plan is made again.
            if (Confirm is null) return await SetUpAsync(run, ReadAgain(run), write, plan);
        }

        foreach (var step in plan.Steps) await step.Run();
        return StageOutcome.Changed(Name, summary).Warn(plan.Warnings).Advising(Advice.Plan).Advising(Advice.Deploy);
    }

    /// <summary>Discards what the run has read from AWS, and returns the settings that the files give now.</summary>
    private static QuorumSettings ReadAgain(CommandRun run)
    {
        run.Context.Facts.Discard();
        var before = run.Settings;
        var now = before.Origin!.WithFiles(path => File.Exists(path) ? TextFile.ReadAll(path) : null, ignoresOverrides: false);
        if (now is not null && (now.Cloud, now.ClusterName, now.Region) == (before.Cloud, before.ClusterName, before.Region)) return now;

        throw new StageException(
            $"Nothing was changed: after an edit, {ParameterFile.For(before.Profile)} is invalid or describes another cluster.",
            Advice.Rerun);
    }

    /// <summary>Otherwise Bootstrap would look for one cluster, and fill in the profile of another.</summary>
    private static void RequireAgreementWith(ProfileFile profile, QuorumSettings settings)
    {
        (string Key, string Value)[] identity =
            [("ClusterName", settings.ClusterName), ("DeployAccount", settings.AccountId), ("DeployRegion", settings.Region)];
        var problems =
            from given in identity
            let saved = profile.ValueOf(given.Key)
            where saved != "" && saved != given.Value
            select new InputProblem(given.Key, given.Value, $"expected {saved}, as in {profile.Name}; to change it, edit that file")
            {
                Instead = saved,
            };
        if (problems.Any()) throw new InputException([.. problems]);
    }

    /// <returns>The settings, with the credentials' account if they name none, and the caller's ARN.</returns>
    private static async Task<(QuorumSettings, string?)> IdentifyAsync(CommandRun run, QuorumSettings given)
    {
        var facts = await VerifyReader.ReadCallerAsync(run.Context.Aws, given, run.Cancellation);
        if (facts.AccountId == "") facts = facts with { AccountId = facts.Caller.Value ?? "" };
        if (Preflight.Run(facts, Preflight.BeforeTheFirstChange, skipped: []).Refusal is { } refusal) throw refusal.ToException();

        return (given with { AccountId = facts.AccountId }, facts.CallerArn);
    }

    /// <summary>A profile that names its account may have deployed to the region that it inherits, and must keep pointing there.</summary>
    private static async Task RequireNoClusterInProfilesRegionAsync(CommandRun run, ProfileFile profile)
    {
        var region = run.Settings.Origin?.TextInFiles("DeployRegion");
        if (run.Settings.AccountId == "" || region is null or "" || region == run.Settings.Region) return;

        using var inherited = new StageContext(run.Settings with { Region = region }, run.Context.PlainClock);
        try
        {
            if (!await ClusterExistsAsync(inherited, run.Cancellation)) return;
        }
        catch (StageException failure) when (failure.InnerException is Rollout.Driving.RefusedPortException)
        {
            // Many accounts deny all regions but their own.
            return;
        }

        throw new StageException(
            $"Nothing was changed: the cluster {run.Settings.ClusterName} exists in {region}, the region that {profile.Name} inherits.",
            $"for that cluster: {Advice.Rerun.With("--deploy-region", region)}\nfor a new one, see {Advice.Docs("second-cluster")}");
    }

    private static Task<bool> ClusterExistsAsync(StageContext context, CancellationToken cancellation) =>
        new StackGuard(context.Settings, context.StackClients()).ClusterExistsAsync(cancellation);
}
