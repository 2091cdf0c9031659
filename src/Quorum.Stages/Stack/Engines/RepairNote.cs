using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Foundation;
using Quorum.Provisioning;
using Quorum.Stack.Graph;

namespace Quorum.Stack.Engines;

/// <summary>
/// The remaining work of an unfinished repair. A state import discards Pulumi's pending operations, so the work is recorded in a stack
/// output instead. A single import then saves both the note and the affected resources.
/// </summary>
/// <param name="Creates">The resources whose creation failed, but which AWS may have created anyway.</param>
/// <param name="Stale">The URNs that must be refreshed before planning.</param>
/// <param name="OwnTags">The tag keys that were in the state before the repair. A refresh also adds tags that others have set.</param>
internal sealed record RepairNote(IReadOnlyList<GraphResource> Creates, IReadOnlyList<string> Stale, IReadOnlyList<string> OwnTags)
{
    private const string Output = "quorumRepair";

    /// <summary>Pulumi marks a secret value with this key.</summary>
    private const string SecretMark = "4dabf18193072939515e22adb298388d";

    public static RepairNote? In(ResourceGraph stack) =>
        PulumiExport.Text(stack.Outputs, Output) is { } text ? JsonSerializer.Deserialize<RepairNote>(text, JsonFormats.Strict) : null;

    /// <summary>Returns the stack's repair note, or an empty note if the stack has none.</summary>
    public static RepairNote For(ResourceGraph stack) => In(stack) ?? new([], [], [.. StackTags.KeysOf(stack.Resources)]);

    /// <param name="note">Null removes the note.</param>
    public static void Write(JsonObject outputs, RepairNote? note)
    {
        if (note is null) outputs.Remove(Output);
        else outputs[Output] = JsonSerializer.Serialize(note with { Creates = [.. note.Creates.Select(NoSecrets)] }, JsonFormats.Strict);
    }

    // Remove secret inputs, because the note is not encrypted and no lookup needs them.
    private static GraphResource NoSecrets(GraphResource resource)
    {
        JsonProperty[] all = resource.Inputs.ValueKind == JsonValueKind.Object ? [.. resource.Inputs.EnumerateObject()] : [];
        var plain = all.Where(input => !input.Value.GetRawText().Contains(SecretMark, StringComparison.Ordinal));
        return resource with { Inputs = JsonSerializer.SerializeToElement(plain.ToDictionary(input => input.Name, input => input.Value)) };
    }
}
