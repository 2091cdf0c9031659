using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Pulumi.Automation
{
    [JsonConverter(typeof(OperationConverter))]
    public enum OperationType
    {
        Unknown = -1,
        Same,
        Create,
        Update,
        Delete,
        Replace,
        CreateReplacement,
        DeleteReplaced,
        Read,
        ReadReplacement,
        Refresh,
        ReadDiscard,
        DiscardReplaced,
        RemovePendingReplace,
        Import,
        ImportReplacement,
    }

    /// <summary><c>create-replacement</c> → <see cref="OperationType.CreateReplacement"/>; Unknown for a word it does not know.</summary>
    internal sealed class OperationConverter : JsonConverter<OperationType>
    {
        public override OperationType Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
            Enum.TryParse(reader.GetString()!.Replace("-", ""), ignoreCase: true, out OperationType found) ? found : OperationType.Unknown;

        public override OperationType ReadAsPropertyName(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
            Read(ref reader, type, options);

        public override void Write(Utf8JsonWriter writer, OperationType value, JsonSerializerOptions options) =>
            throw new NotSupportedException();
    }
}

namespace Pulumi.Automation.Events
{
    /// <summary>One event of the engine. At most one member is set, none for a kind that nobody listens to.</summary>
    public sealed record EngineEvent(DiagnosticEvent? DiagnosticEvent, ResourcePreEvent? ResourcePreEvent, SummaryEvent? SummaryEvent)
    {
        [JsonPropertyName("resOutputsEvent")]
        public ResourceOutputsEvent? ResourceOutputsEvent { get; init; }

        [JsonPropertyName("resOpFailedEvent")]
        public ResourceOperationFailedEvent? ResourceOperationFailedEvent { get; init; }
    }

    public sealed record DiagnosticEvent(string? Urn, string Message, string Severity, bool? Ephemeral);

    public sealed record ResourcePreEvent(StepEventMetadata Metadata);

    public sealed record ResourceOutputsEvent(StepEventMetadata Metadata);

    public sealed record ResourceOperationFailedEvent(StepEventMetadata Metadata);

    public sealed record StepEventMetadata(
        OperationType Op, string Urn, string Type, StepEventStateMetadata? Old, StepEventStateMetadata? New);

    public sealed record StepEventStateMetadata(
        string Id, string Parent, bool? Custom, bool? Protect,
        IImmutableDictionary<string, object> Inputs, IImmutableDictionary<string, object> Outputs);

    public sealed record SummaryEvent(Dictionary<OperationType, int>? ResourceChanges);
}
