using System.Text.Json.Nodes;

namespace Quorum.Base.Clients.Elasticsearch;

/// <summary>An API key as the cluster lists it: without its secret.</summary>
/// <param name="Username">The key's owner, who may have been deleted long ago.</param>
/// <param name="Creation">The creation time in epoch milliseconds. The expiration uses the same unit.</param>
internal sealed record ApiKeyInfo(
    string Id,
    string Username,
    long Creation,
    bool Invalidated,
    string? Name = null,
    long? Expiration = null,
    JsonObject? Metadata = null)
{
    public DateTimeOffset? Expires =>
        Expiration is null ? null : DateTimeOffset.FromUnixTimeMilliseconds(Expiration.Value);

    public bool IsValidAt(DateTimeOffset time) => !Invalidated && (Expires is null || Expires > time);
}
