using System.Text.Json;
using Pulumi.Automation;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;
using Quorum.Infra;

namespace Quorum.Base.Stack.Graph;

/// <summary>Refuses option changes that would break an existing cluster. <c>--allow</c> cannot override these checks.</summary>
internal static class FixedOptions
{
    private const string RefusalMessage = "The stack update was refused.";

    public static void RequireIamPathUnchanged(IEnumerable<PlannedStep> plan)
    {
        if (!plan.Any(step => step is { Name: "role-instance", Operation: OperationType.Replace })) return;

        throw new StageException(
            $"{RefusalMessage} It would replace the instances' IAM role, and the running nodes would lose their permissions. "
                + "The usual cause is a changed iamPath, because IAM cannot change the path of an existing role.",
            $"set \"iamPath\" in {InfraOptions.Parameter} back to its previous value; "
                + $"to move to another path, see {Advice.Docs("company-account")}");
    }

    /// <summary>
    /// Refuses to remove the kmsKey option from an existing cluster, because the slots would lose access to the key. The check for
    /// destructive changes misses this case: unlike a change of key, removing the option replaces no volume.
    /// </summary>
    public static void RequireKmsKeyKept(ResourceGraph stack, InfraConfig config)
    {
        if (config.KmsKey != "aws" || stack.Named("key") is not null || !stack.OfType(AwsTypes.Volume).Any()) return;
        if (stack.Outputs.ValueKind != JsonValueKind.Object || StackSlots.SavedOutputs(stack)?.KmsKeyArn is not { Length: > 0 } key) return;

        // A failed update can save the key in the outputs, although no volume was ever moved to it.
        if (!stack.OfType(AwsTypes.Volume).Any(volume => volume.Text("kmsKeyId") == key)) return;

        throw new StageException(
            $"{RefusalMessage} The volumes and secrets remain encrypted with the key {key}, "
                + "but without the kmsKey option the slots would lose permission to use that key.",
            $"set \"kmsKey\": \"{key}\" in {InfraOptions.Parameter} again");
    }
}
