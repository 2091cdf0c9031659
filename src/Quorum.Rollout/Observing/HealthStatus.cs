using System.Text.Json.Serialization;
using Quorum.Foundation;

namespace Quorum.Rollout.Observing;

/// <summary>Elasticsearch's own word for how its shards are.</summary>
[JsonConverter(typeof(AnyCaseEnum<HealthStatus>))]
internal enum HealthStatus { Unknown, Green, Yellow, Red, Unavailable }
