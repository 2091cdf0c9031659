using System.Text.Json.Serialization;

namespace Quorum.Base.Cluster.Records;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(RollRecordText.Wire))]
[JsonSerializable(typeof(RollRecordText.LockText))]
internal sealed partial class RollJson : JsonSerializerContext;
