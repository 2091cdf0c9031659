using System.Text.Json.Serialization;
using Quorum.Roll;

namespace Quorum.Cluster.Records;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(RollRecordText.Wire))]
[JsonSerializable(typeof(RollRecordText.LockText))]
internal sealed partial class RollJson : JsonSerializerContext;
