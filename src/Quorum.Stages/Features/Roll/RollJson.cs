using System.Text.Json.Serialization;
using Quorum.Roll;

namespace Quorum.Features.Roll;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(RollRecordText.Wire))]
[JsonSerializable(typeof(RollRecordText.LockText))]
internal sealed partial class RollJson : JsonSerializerContext;
