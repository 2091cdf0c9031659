using System.Text.Json;
using System.Text.Json.Serialization;

namespace Quorum.Foundation;

/// <summary>
/// Elasticsearch writes some enum values in lower case (<c>green</c>), others in upper case (<c>STARTED</c>). Reads both, writes lower
/// case.
/// </summary>
internal sealed class AnyCaseEnum<T>() : JsonStringEnumConverter<T>(JsonNamingPolicy.CamelCase, allowIntegerValues: false)
    where T : struct, Enum;
