using System.Text.Json.Serialization;

namespace Quorum.Rollout.Reporting;

[JsonSourceGenerationOptions(WriteIndented = true, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(RollReport))]
internal sealed partial class RollReportJson : JsonSerializerContext;
