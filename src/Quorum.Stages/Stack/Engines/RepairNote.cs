using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Foundation;
using Quorum.Provisioning;
using Quorum.Stack.Graph;

namespace Quorum.Stack.Engines;

/// <summary>
/// What an unfinished repair still has to do. An import discards Pulumi's pending operations, so this is kept in an output of the
/// stack, where one import saves it together with the resources that it is about.
/// </summary>
/// <param name="Creates">The creates that have failed, and that AWS may have carried out.</param>
/// <param name="Stale">The URNs that must be refreshed before a plan is made.</param>
/// <param name="OwnTags">The tag keys that the state had before the repair. A refresh adds those of others.</param>
internal sealed record RepairNote(IReadOnlyList<GraphResource> Creates, IReadOnlyList<string> Stale, IReadOnlyList<string> OwnTags)
{
    private const string Output = "quorumRepair";

    /// <summary>Pulumi marks a secret value with this key.</summary>
    private const string SecretMark = "4dabf18193072939515e22adb298388d";

    public static RepairNote? In(ResourceGraph stack) =>
        PulumiExport.Text(stack.Outputs, Output) is { } text ? JsonSerializer.Deserialize<RepairNote>(text, JsonFormats.Strict) : null;

    /// <summary>Returns the stack's note, or a new one with nothing to do.</summary>
    public static RepairNote For(ResourceGraph stack) => In(stack) ?? new([], [], [.. StackTags.KeysOf(stack.Resources)]);

    /// <param name="note">Null removes the note.</param>
    public static void Write(JsonObject outputs, RepairNote? note)
    {
        if (note is null) outputs.Remove(Output);
        else outputs[Output] = JsonSerializer.Serialize(note with { Creates = [.. note.Creates.Select(NoSecrets)] }, JsonFormats.Strict);
    }

    // The output is not encrypted, and no lookup needs a secret.
    private static GraphResource NoSecrets(GraphResource resource)
    {
        JsonProperty[] all = resource.Inputs.ValueKind == JsonValueKind.Object ? [.. resource.Inputs.EnumerateObject()] : [];
        var plain = all.Where(input => !input.Value.GetRawText().Contains(SecretMark, StringComparison.Ordinal));
        return resource with { Inputs = JsonSerializer.SerializeToElement(plain.ToDictionary(input => input.Name, input => input.Value)) };
    }
}
