using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Quorum.Base.Stack.Engines;

/// <summary>
/// The to-do list for bringing the Pulumi state back in line with AWS, for example after a failed update. It is stored in the state itself,
/// as a stack output, so that the next run can resume an interrupted repair.
/// </summary>
/// <param name="Creates">The resources to look for in AWS, which may exist although their creation failed.</param>
/// <param name="Stale">The URNs to refresh before planning.</param>
/// <param name="OwnTags">The tag keys to keep in the state. Any other tag that the refresh finds was added outside Quorum.</param>
internal sealed record RepairNote(IReadOnlyList<GraphResource> Creates, IReadOnlyList<string> Stale, IReadOnlyList<string> OwnTags)
{
    private const string OutputName = "quorumRepair";

    /// <summary>Pulumi marks a secret value with this key.</summary>
    private const string SecretSignatureKey = "4dabf18193072939515e22adb298388d";

    public static RepairNote? ReadFrom(ResourceGraph stack) =>
        JsonPaths.Text(stack.Outputs, OutputName) is { } text ? JsonSerializer.Deserialize<RepairNote>(text, JsonFormats.Strict) : null;

    /// <summary>Returns the unfinished repair work that is saved in the stack, or an empty note if there is none.</summary>
    public static RepairNote ReadOrEmpty(ResourceGraph stack) => ReadFrom(stack) ?? new([], [], [.. StackTags.KeysOf(stack.Resources)]);

    /// <summary>Stores the to-do list of a Pulumi state repair as JSON in a stack output. A null note deletes that output.</summary>
    public static void Write(JsonObject outputs, RepairNote? note)
    {
        if (note is null) outputs.Remove(OutputName);
        else
            outputs[OutputName] = JsonSerializer.Serialize(
                note with { Creates = [.. note.Creates.Select(WithoutSecrets)] }, JsonFormats.Strict);
    }

    // Remove the resource's secret inputs before it is saved in an unencrypted stack output. They are not needed to find it in AWS.
    private static GraphResource WithoutSecrets(GraphResource resource)
    {
        JsonProperty[] inputs = resource.Inputs.ValueKind == JsonValueKind.Object ? [.. resource.Inputs.EnumerateObject()] : [];
        var plain = inputs.Where(input => !input.Value.GetRawText().Contains(SecretSignatureKey, StringComparison.Ordinal));
        return resource with { Inputs = JsonSerializer.SerializeToElement(plain.ToDictionary(input => input.Name, input => input.Value)) };
    }
}
