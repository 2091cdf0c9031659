using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Running;
using Quorum.Features.Declarations.Deploying;
using Quorum.Features.Declarations.Governing;
using Quorum.Features.History;
using Quorum.Foundation;

namespace Quorum.Operations.Restore;

/// <summary>
/// Applies <c>cluster/</c> on top of a restored cluster state. A folder that is refused never stops the restore: it is skipped, and the
/// restore fails at its end.
/// </summary>
internal sealed class FolderAfterRestore(RestoreSession session)
{
    private CommandRun Run => session.Run;

    /// <returns>Why the files cannot be applied, as a clause that can follow the word "because". Null if they can.</returns>
    public static Problem? FindRefusal(CommandRun run)
    {
        if (CheckoutReview.Of(run.Context).DescribeMissing(SourceFolders.Definitions) is { } missing) return missing;

        var refusal = ClusterDeclarations.FindRefusal(run.Settings);
        return refusal is null ? null : new($"a file is refused:\n{refusal.What}", refusal.Remedy);
    }

    /// <returns>The text of a <see cref="RestoreBaseline"/>, or null if the folder is refused or governs no data.</returns>
    public async Task<string?> ReadBaselineAsync()
    {
        if (Problem.OfRefused(() => _ = Run.Context.Desired.Declared) is not null) return null;

        var declared = Run.Context.Desired.Declared;
        return declared.Any(each => GoverningChanges.MayGovern(each.Id))
            ? await RestoreBaseline.ReadAsync(session.Client, declared, ClusterDeclarations.HashOf(declared), Run.Cancellation)
            : null;
    }

    public async Task<StageOutcome> ApplyAsync(StageOutcome outcome)
    {
        if (FindRefusal(Run) is { } refusal)
            return outcome.WithProblems(new Problem($"cluster/ was not applied, because {refusal.What}", EndingInDeploy(refusal.Remedy)));

        try
        {
            return await ApplyUnlessBehindAsync(outcome);
        }
        catch (StageException failure) when (IsRefusal(failure))
        {
            var remedy = failure is HeldBackException ? failure.Remedy : EndingInDeploy(failure.Remedy);
            return outcome.WithProblems(new Problem(failure.Message, remedy));
        }
    }

    /// <summary>An outdated checkout is not applied, because it could remove users that a colleague has added.</summary>
    private async Task<StageOutcome> ApplyUnlessBehindAsync(StageOutcome outcome)
    {
        try
        {
            var guard = new RemovalGuard(Run.Context, confirm: null) { RerunCommand = Advice.Deploy };
            await guard.RequireForDefinitionsAsync(session.Cluster, Run.Cancellation);
        }
        catch (StageException behind) when (behind is not HeldBackException && behind.InnerException is null)
        {
            return outcome.Warn(behind.Message, behind.Remedy);
        }

        var baseline = new RestoreBaseline(session.Record?.RetentionBaseline, ClusterDeclarations.HashOf(Run.Context.Desired.Declared));
        var declarations = new ClusterDeclarations(Run.Context) { Restore = baseline };
        outcome = await declarations.ApplyAsync(session.Cluster, outcome, Run.Progress, Run.Cancellation);
        return outcome.WithProblems(declarations.Deployer.DescribeWithheld([]));
    }

    /// <summary>After any other failure, the restore stays unfinished, so that running it again applies the folder.</summary>
    private static bool IsRefusal(StageException failure) =>
        failure.GetBaseException() is StageException or ElasticsearchException { IsTemporary: false };

    /// <summary>The restore has finished, so repeating it is the wrong way to apply the folder.</summary>
    private static Remedy EndingInDeploy(Remedy remedy) => remedy
        .Without(step => step.Text.Contains($"{Advice.Rerun}", StringComparison.Ordinal))
        .Then($"when the cause is fixed, apply cluster/: {Advice.Deploy}");
}
