using Quorum.Base.Clients.Elasticsearch;
using Quorum.Foundation;
using static Quorum.Pipeline.Plan.Guards.GuardPoint;

namespace Quorum.Pipeline.Plan.Guards;

/// <summary>
/// All safety checks (guards) of a deployment, in the order in which they first run. Deploy, its dry run and Plan all evaluate each row,
/// except that Deploy skips a row with <see cref="Guard.OnlyPredicts"/>.
/// </summary>
internal static class AllGuards
{
    public static readonly IReadOnlyList<Guard> InOrder =
    [
        Guard.Of("account", Build | Push | Provision, AccountGuards.RequireAccountAsync),

        // Keep "history" (refuses an outdated checkout) before "version" (refuses a downgrade). A checkout from before an upgrade fails
        // both, and only the first failure counts. It must be "history", because that failure triggers the fallback in BlockedDeployment,
        // which lets a CI job renew expiring certificates without deploying.
        Guard.Of(
            "history", Build | Provision | Rolling, HistoryGuards.ReadChangesAsync, HistoryGuards.Evaluate, HistoryGuards.PrintRemovals),
        new("programs", Build | Rolling, LoginGuards.CheckProgramsAsync),
        Guard.Of("version", Build | Push | Rolling, VersionGuards.ReadStepAsync, VersionGuards.Evaluate, VersionGuards.AddNote) with
        {
            CheckOffline = earlier => VersionGuards.Evaluate(earlier.VersionStep) is { } step
                ? earlier.WithProfileOverrideHint(step)
                : null,
        },
        Guard.Of("node-retention", Build | Rolling, NodeRetentionGuard.ReadAsync, NodeRetentionGuard.Evaluate) with
        {
            CheckOffline = earlier => earlier.CheckNodeRetentions(),
        },
        Guard.Of("base-image", Build, ImageGuards.ReadImageAsync, ImageGuards.CheckPinned) with
        {
            CheckOffline = earlier => earlier.CheckPins(),
        },
        Guard.Of("kibana-image", Build, ImageGuards.RequireKibanaAsync) with { MayStayUnchecked = true },
        Guard.Of("commented-secrets", Build, ImageGuards.RequireNoCommentedSecretAsync) with { MayStayUnchecked = true },
        Guard.Of("rollback", Announcement, HistoryGuards.ReadNextDeploymentAsync, HistoryGuards.Evaluate),

        Guard.Of("release", AnyChange | Push, HistoryGuards.ReadReleaseAsync, HistoryGuards.Evaluate),
        Guard.Of("other-work", Push, HistoryGuards.ReadOtherWorkAsync, HistoryGuards.Evaluate) with
        {
            OnlyPredicts = "the runner's lock, and WorkRecorder",
            MayStayUnchecked = true,
        },
        Guard.Of("own-stack", Push, AccountGuards.RequireOwnStackAsync) with { CheckOffline = earlier => earlier.CheckSameStack() },
        Guard.Of("image-scan", Push, ImageGuards.RequireScanAsync) with
        {
            OnlyPredicts = "ScanGate, after the push",
            MayStayUnchecked = true,
        },

        Guard.Of("lost-secrets", Provision, SecretGuards.ReadLostSecretsAsync, SecretGuards.Evaluate) with
        {
            MayStayUnchecked = true,
        },
        Guard.Of("stack-update", Provision, run => run.StackPlanAsync()) with
        {
            OnlyPredicts = "UpdateGuards and SlotGuard, on Pulumi's own preview",
            CheckOffline = earlier => earlier.CheckUpdateIsSafe(),
        },
        Guard.Of("tls", Provision, SecretGuards.SettingsIfTlsAsync, SecretGuards.CheckTlsStaysOn) with
        {
            OnlyPredicts = "SecurityChoice, after the stack's update",
            CheckOffline = earlier => earlier.HadTls ? SecretGuards.CheckTlsStaysOn(earlier.Settings) : null,
        },
        Guard.Of("https-certificate", Provision, SecretGuards.RequireHttpsAsync) with
        {
            OnlyPredicts = "HttpsChoice, after the stack's update",
            MayStayUnchecked = true,
        },

        Guard.Of("certificates", Rolling, SecretGuards.ReadCertificateDatesAsync, SecretGuards.Evaluate) with { MayStayUnchecked = true },
        Guard.Of("task-conditions", Rolling, NodeGuards.ReadPreconditionsAsync, NodeGuards.Evaluate, NodeGuards.AddNote) with
        {
            MayStayUnchecked = true,
            ProvisionMayRepair = true,
        },
        Guard.Of("own-data", Rolling, NodeGuards.ReadWhyNoMasterAsync, NodeGuards.CheckNodesCanRejoin) with { MayStayUnchecked = true },
        Guard.Of("security-index", Rolling, NodeGuards.ReadWhyRedAsync, NodeGuards.CheckSecurityIndex) with { MayStayUnchecked = true },

        Guard.Of("kibana", FirstStop, NodeGuards.RequireKibanaAsync) with { MayStayUnchecked = true, ProvisionMayRepair = true },
        Guard.Of("definitions", FirstStop, NodeGuards.RequireDefinitionsAsync),

        // A deployment runs this guard at its start. It is listed here because a plan takes its findings from "definitions".
        Guard.Of("retention", Build | Provision | Rolling, RetentionGuard.ReadAsync, RetentionGuard.Evaluate, RetentionGuard.PrintApproved),

        Guard.Of("upgrade-data", FirstStop, VersionGuards.ReadUpgradeDataAsync, VersionGuards.Evaluate, VersionGuards.AddNote),
        Guard.Of("roll", FirstStop, NodeGuards.ReadRollAsync, NodeGuards.Evaluate) with
        {
            OnlyPredicts = "AllRules, before each step of the roll",
            CheckOffline = earlier => earlier.CheckRollIsPossible(),
        },
    ];

    /// <summary>Runs the guards of a stage or of its dry run, and stops at the first refusal.</summary>
    public static async Task RequireAsync(GuardedRun run, GuardPoint stage)
    {
        // Skip the safety checks if the embedded AWS is not running, because a dry run does not start it. Each stage already tells the user
        // that the embedded AWS is down.
        if (run.IsPreview && await run.Context.IsLocalCloudDownAsync(run.Cancellation)) return;

        foreach (var guard in InOrder.Where(guard => guard.Stages.HasFlag(stage) && (run.IsPreview || guard.OnlyPredicts is null)))
        {
            if (await EvaluateAsync(guard, run with { Stage = stage }) is not { } problem) continue;
            if (!problem.IsWarning) throw problem.ToException();

            run.Warnings.Add(problem);
        }
    }

    /// <summary>Runs every guard, so that a plan reports all problems at once.</summary>
    public static async Task<List<Problem>> ProblemsAsync(GuardedRun run)
    {
        var problems = new List<Problem?>();
        foreach (var guard in InOrder)
        {
            try
            {
                problems.Add(await EvaluateAsync(guard, run));
            }
            catch (StageException failure)
            {
                problems.Add(Problem.Of(failure));
            }
        }

        return [.. problems.OfType<Problem>()];
    }

    /// <summary>Runs the guards that can work from an earlier plan instead of reading the AWS account.</summary>
    public static List<Problem> Problems(PlannedChange earlier) =>
        [.. InOrder.Select(guard => guard.CheckOffline?.Invoke(earlier)).OfType<Problem>()];

    private static async Task<Problem?> EvaluateAsync(Guard guard, GuardedRun run)
    {
        try
        {
            var problem = await guard.Evaluate(run);
            if (problem is not null && run.IsPreview && guard.ProvisionMayRepair && await run.HasSomethingToProvisionAsync())
                throw new NotCheckedException(
                    "the ECS tasks lack something that they need, but the planned infrastructure changes may provide it; "
                    + "Deploy runs this check after those changes");

            return problem;
        }
        catch (Exception failure)
            when (run.IsPreview && (failure is NotCheckedException || (guard.MayStayUnchecked && IsAFailedRead(failure))))
        {
            run.SkippedGuards.Add((guard.Name, failure.Message));
            return null;
        }
    }

    private static bool IsAFailedRead(Exception failure) => failure.IsRemoteFailure || failure is Amazon.Runtime.AmazonServiceException;
}
