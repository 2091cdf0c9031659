using Pulumi.Automation;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Quorum.Base.Stack;

/// <summary>
/// Stops an update after a failed replacement of volumes. Pulumi has marked each old volume for deletion, and would delete it even if the
/// change has been reverted.
/// </summary>
internal static class SupersededVolumes
{
    /// <exception cref="StageException">The plan deletes an old volume that the user has not given up.</exception>
    public static void Require(StackPlan plan, ResourceGraph stack, QuorumSettings settings)
    {
        List<(GraphResource Old, GraphResource New)> pairs =
        [
            .. from old in stack.OfType(AwsTypes.Volume)
               where old.IsSuperseded && plan.Steps.Contains(new(old.Urn, old.Type, OperationType.DeleteReplaced))
               where !settings.Consent.Allows(old.Name)
               join next in stack.Current on old.Urn equals next.Urn
               select (old, next),
        ];
        if (pairs.Count == 0) return;

        var lines = pairs.Select(pair => $"{Environment.NewLine}  {pair.Old.Name}: {pair.Old.Id} was to be replaced by {pair.New.Id}");
        var deletions = pairs.Select(
            pair => ShellCommand.Of($"aws ec2 delete-volume --volume-id {pair.New.Id} --region {settings.Region}"));
        throw new StageException(
            "The stack update was refused. An earlier update began to replace these volumes, "
                + $"and this update would delete the old ones with their data:{string.Concat(lines)}",
            $"to keep the data, revert the change, check in EC2 that no node has used the new volumes, and delete them:\n"
                + $"{string.Join('\n', deletions)}\n"
                + $"then {Advice.Rerun}\n"
                + $"to give up the data instead, see {Advice.Docs("stack")}");
    }
}
