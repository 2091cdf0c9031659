using System.Text.Json;
using Pulumi.Automation;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Provisioning;
using Quorum.Settings;

namespace Quorum.Stack.Graph;

/// <summary>Refuses the changes of options that a cluster cannot live through. No <c>--allow</c> would make them work.</summary>
internal static class FixedOptions
{
    private const string Stopped = "The plan was stopped before anything changed.";

    public static void RequirePathToStay(IEnumerable<PlannedStep> plan)
    {
        if (!plan.Any(step => step is { Name: "role-instance", Operation: OperationType.Replace })) return;

        throw new StageException(
            $"{Stopped} IAM cannot change the path of a role, and the running nodes would lose their rights with the old roles.",
            $"set iamPath in {InfraOptions.Parameter} back to what it was; {Advice.Docs("company-account")} says how to move");
    }

    /// <summary>Another key replaces the volumes, which the drift guard sees. Without a key, the plan looks harmless.</summary>
    public static void RequireKeyToStay(ResourceGraph stack, InfraConfig config)
    {
        if (config.KmsKey != "aws" || stack.Named("key") is not null || !stack.OfType(AwsTypes.Volume).Any()) return;
        if (stack.Outputs.ValueKind != JsonValueKind.Object || StackSlots.Told(stack)?.KmsKeyArn is not { Length: > 0 } key) return;

        throw new StageException(
            $"{Stopped} The volumes and secrets stay encrypted with {key}, and without kmsKey no slot may use that key.",
            $"set kmsKey={key} in {InfraOptions.Parameter} again");
    }
}
