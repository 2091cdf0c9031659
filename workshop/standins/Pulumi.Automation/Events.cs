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

    /// <summary>
    /// Parses Pulumi's operation names, such as <c>create-replacement</c> for <see cref="OperationType.CreateReplacement"/>. An
    /// unrecognized name becomes <c>Unknown</c>.
    /// </summary>
    internal sealed class OperationConverter : JsonConverter<OperationType>
    {
        private static readonly Dictionary<string, OperationType> Words = Enum.GetValues<OperationType>().ToDictionary(WordOf);

        public override OperationType Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
            Words.GetValueOrDefault(reader.GetString() ?? "", OperationType.Unknown);

        public override OperationType ReadAsPropertyName(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
            Read(ref reader, type, options);

        public override void Write(Utf8JsonWriter writer, OperationType value, JsonSerializerOptions options) =>
            throw new NotSupportedException();

        private static string WordOf(OperationType operation) =>
            operation == OperationType.ReadDiscard ? "discard" : JsonNamingPolicy.KebabCaseLower.ConvertName($"{operation}");
    }
}

namespace Pulumi.Automation.Events
{
    /// <summary>
    /// An event of the Pulumi engine. At most one member is set. All members are null for event types that Quorum does not use.
    /// </summary>
    public sealed record EngineEvent(DiagnosticEvent? DiagnosticEvent, ResourcePreEvent? ResourcePreEvent, SummaryEvent? SummaryEvent)
    {
        private static readonly JsonSerializerOptions CaseSensitive = new() { PropertyNamingPolicy = JsonNamingPolicy.CamelCase };

        public PreludeEvent? PreludeEvent { get; init; }

        [JsonPropertyName("resOutputsEvent")]
        public ResourceOutputsEvent? ResourceOutputsEvent { get; init; }

        [JsonPropertyName("resOpFailedEvent")]
        public ResourceOperationFailedEvent? ResourceOperationFailedEvent { get; init; }

        /// <summary>Reads a line of the event log. An incomplete event throws the same exception as in the real package.</summary>
        internal static EngineEvent Parse(string line)
        {
            var read = JsonSerializer.Deserialize<EngineEvent>(line, CaseSensitive)!;
            if (read.PreludeEvent is { } prelude) ArgumentNullException.ThrowIfNull(prelude.Config);
            if (read.ResourcePreEvent is { } begun) RequireComplete(begun.Metadata);
            if (read.ResourceOutputsEvent is { } done) RequireComplete(done.Metadata);
            if (read.ResourceOperationFailedEvent is { } failed) RequireComplete(failed.Metadata);
            return read;
        }

        private static void RequireComplete(StepEventMetadata? step)
        {
            if (step is null) throw new NullReferenceException("The event of a step has no metadata.");

            foreach (var state in new[] { step.Old, step.New }.OfType<StepEventStateMetadata>())
            {
                ArgumentNullException.ThrowIfNull(state.Inputs);
                ArgumentNullException.ThrowIfNull(state.Outputs);
            }
        }
    }

    public sealed record PreludeEvent(IImmutableDictionary<string, string> Config);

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
