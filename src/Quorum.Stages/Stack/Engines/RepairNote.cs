using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Foundation;
using Quorum.Provisioning;
using Quorum.Stack.Graph;

namespace Quorum.Stack.Engines;

/// <summary>
/// The work that remains in an unfinished repair of the Pulumi state. It is stored in a stack output, so one <c>pulumi stack import</c>
/// saves it together with the repaired state. Pulumi's list of pending operations cannot hold it, because an import clears that list.
/// </summary>
/// <param name="Creates">The resources whose creation failed, but which AWS may have created anyway.</param>
/// <param name="Stale">The URNs that must be refreshed before planning.</param>
/// <param name="OwnTags">The tag keys that were in the state before the repair. Any other key was added outside Quorum.</param>
internal sealed record RepairNote(IReadOnlyList<GraphResource> Creates, IReadOnlyList<string> Stale, IReadOnlyList<string> OwnTags)
{
    private const string Output = "quorumRepair";

    /// <summary>Pulumi marks a secret value with this key.</summary>
    private const string SecretMark = "4dabf18193072939515e22adb298388d";

    public static RepairNote? In(ResourceGraph stack) =>
        PulumiExport.Text(stack.Outputs, Output) is { } text ? JsonSerializer.Deserialize<RepairNote>(text, JsonFormats.Strict) : null;

    /// <summary>Returns the unfinished repair work that is saved in the stack, or an empty note if there is none.</summary>
    public static RepairNote For(ResourceGraph stack) => In(stack) ?? new([], [], [.. StackTags.KeysOf(stack.Resources)]);

    /// <param name="note">The unfinished repair work to save in the stack's outputs, or null to clear it.</param>
    public static void Write(JsonObject outputs, RepairNote? note)
    {
        if (note is null) outputs.Remove(Output);
        else outputs[Output] = JsonSerializer.Serialize(note with { Creates = [.. note.Creates.Select(NoSecrets)] }, JsonFormats.Strict);
    }

    // Remove the resource's secret inputs before it is saved in an unencrypted stack output. They are not needed to find it in AWS.
    private static GraphResource NoSecrets(GraphResource resource)
    {
        JsonProperty[] all = resource.Inputs.ValueKind == JsonValueKind.Object ? [.. resource.Inputs.EnumerateObject()] : [];
        var plain = all.Where(input => !input.Value.GetRawText().Contains(SecretMark, StringComparison.Ordinal));
        return resource with { Inputs = JsonSerializer.SerializeToElement(plain.ToDictionary(input => input.Name, input => input.Value)) };
    }
}
