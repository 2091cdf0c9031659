using System.Text.Json;

namespace Quorum.Base.Clients.Elasticsearch.Client;

// What Kibana's Upgrade Assistant asks.
internal sealed partial class ElasticsearchClient
{
    /// <returns>Where (an index, a setting …), what, and the page about it; null when this Elasticsearch has no such call.</returns>
    public async Task<IReadOnlyList<(string Where, string Message, string Url)>?> CriticalDeprecationsAsync(CancellationToken cancellation)
    {
        var wire = await GetIfKnownAsync<Dictionary<string, JsonElement>>("/_migration/deprecations", cancellation);
        return wire is null
            ? null
            : [
                .. from kind in wire
                   from place in kind.Value.ValueKind == JsonValueKind.Object
                       ? kind.Value.EnumerateObject().Select(each => (each.Name, each.Value))
                       : [(Name: kind.Key, kind.Value)]
                   from issue in place.Value.EnumerateArray()
                   where String(issue, "level") == "critical"
                   // A setting of the nodes that the new image has no more.
                   where String(issue, "resolve_during_rolling_upgrade") != "true"
                   select (place.Name, $"{String(issue, "message")}. {String(issue, "details")}", String(issue, "url")),
            ];
    }

    /// <returns>Features whose system indices are too old for the next major; null when this Elasticsearch has no such call.</returns>
    public async Task<IReadOnlyList<string>?> FeaturesToMigrateAsync(CancellationToken cancellation)
    {
        var wire = await GetIfKnownAsync<Dictionary<string, JsonElement>>("/_migration/system_features", cancellation);
        return wire is null
            ? null
            : [
                .. wire["features"].EnumerateArray()
                    .Where(feature => String(feature, "migration_status") != "NO_MIGRATION_NEEDED")
                    .Select(feature => $"{String(feature, "feature_name")} ({String(feature, "migration_status")})"),
            ];
    }

    private static string String(JsonElement record, string name) => record.TryGetProperty(name, out var value) ? Text(value) : "";
}
