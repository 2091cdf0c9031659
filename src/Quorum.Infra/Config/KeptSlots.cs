using System.Text.Json;

namespace Quorum.Infra.Config;

/// <summary>What the stack carries over from its last update while a cluster changes its shape.</summary>
/// <param name="Leaving">Slots that are no longer declared, but not empty yet.</param>
/// <param name="Volumes">Removed slots whose volume nobody has given up yet.</param>
/// <param name="Seeds">Declared slots that may still run as masters.</param>
/// <param name="Targets">Declared slots that stay behind the load balancer until their successors run.</param>
/// <param name="NewProcessor">Declared slots whose launch template has an AMI for the other architecture.</param>
internal sealed record KeptSlots(
    SlotSpec[] Leaving, SlotSpec[] Volumes, string[] Seeds, string[] Targets, string[] NewProcessor)
{
    private static readonly JsonSerializerOptions Format = new(JsonSerializerDefaults.Web)
    {
        IgnoreReadOnlyProperties = true,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    /// <returns>Null when <see cref="ToText"/> did not write the text.</returns>
    public static KeptSlots? Read(string text)
    {
        try
        {
            return text == "" ? new([], [], [], [], []) : JsonSerializer.Deserialize<KeptSlots>(text, Format);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public string ToText() => this is ([], [], [], [], []) ? "" : JsonSerializer.Serialize(this, Format);

    /// <summary>
    /// Returns every slot that still has a resource in the stack. A slot that is declared again counts as declared.
    /// </summary>
    public IReadOnlyList<SlotSpec> With(IReadOnlyList<SlotSpec> declared) => SlotSpec.InOrder(
        declared.Select(Carried)
            .Concat(Leaving.Select(slot => slot with { State = SlotState.Leaving }))
            .Concat(Volumes.Select(slot => slot with { State = SlotState.Removed }))
            .DistinctBy(slot => slot.Name));

    private SlotSpec Carried(SlotSpec slot) => slot with
    {
        Seed = slot.Seed || Seeds.Contains(slot.Name),
        Balanced = slot.Balanced || Targets.Contains(slot.Name),
        HasNewProcessor = NewProcessor.Contains(slot.Name),
    };
}
