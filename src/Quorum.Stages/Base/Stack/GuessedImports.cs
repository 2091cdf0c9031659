using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Finding;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Quorum.Base.Stack;

/// <summary>
/// The resources that a repair has imported by name after a failed create, and that were never read. If AWS keeps denying that read, only
/// forgetting them unblocks the stack. Volumes and keys are never among them, because they are not found by name.
/// </summary>
internal sealed class GuessedImports(ClusterStack stack)
{
    public List<GraphResource> All => [.. stack.State.UnreadImports.Where(resource => Finders.ByName.ContainsKey(resource.Type))];

    /// <summary>Removes the imports that a failed refresh could not read from the state.</summary>
    /// <returns>False if the refresh has failed for another reason.</returns>
    /// <exception cref="StackException">The user has not allowed it for each of them.</exception>
    public async Task<bool> TryForgetAsync(StackException failure, RepairNote note, CancellationToken cancellation)
    {
        await stack.ReadAsync(cancellation);
        var unreadable = All.FindAll(failure.IsAbout);
        if (unreadable.Count == 0) return false;
        if (!MayForget(unreadable))
        {
            var remedy = failure.Remedy.Then(RecoveryAdvice(unreadable));
            throw new StackException($"{failure.Message}{Environment.NewLine}{DescribeUncertainty(unreadable)}.", remedy, failure);
        }

        // Warn first, because nothing remembers these resources after the edit.
        foreach (var resource in unreadable)
            stack.Log.Warn($"{resource.Name} may exist in AWS as {resource.Id}, but is removed from the stack. Destroy will not delete it");

        var edit = new StackRepair { ToForget = unreadable.ConvertAll(resource => resource.Urn), Note = note };
        await stack.EditStateAsync(edit, cancellation, keepRunRecord: true);
        return true;
    }

    /// <summary>
    /// Corrects a dry run's plan, which cannot repair the state first. Its credentials may also read less than those of the real run.
    /// </summary>
    public StackPlan AddTo(StackPlan plan)
    {
        var guessed = All;
        if (guessed.Count == 0) return plan;

        var nextStep = MayForget(guessed) ? "the run would forget what it cannot read" : $"{RecoveryAdvice(guessed)}";
        return plan.Without(guessed.Select(resource => resource.Urn)) with { Warnings = [$"{DescribeUncertainty(guessed)}; {nextStep}"] };
    }

    private static string DescribeUncertainty(List<GraphResource> guessed) =>
        $"Quorum does not know whether a failed update has created {Words.List(guessed.Select(resource => resource.Name))}";

    private bool MayForget(List<GraphResource> guessed) => guessed.Select(Adoption.AllowValueFor).All(stack.Settings.Consent.AllowsThisRun);

    private Remedy RecoveryAdvice(List<GraphResource> guessed) =>
        $"if AWS will never allow the read, revert the change that failed, and continue without knowing: "
        + $"{stack.Settings.Consent.CommandWithAllow(guessed.Select(Adoption.AllowValueFor))}";
}
