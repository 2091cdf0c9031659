namespace Quorum.Base.Clients.Elasticsearch;

/// <summary>A new API key with its secret, which Elasticsearch returns only once.</summary>
internal sealed record NewApiKey(string Id, string ApiKey)
{
    /// <summary>Leaves out the secret, so that no log can show it.</summary>
    public override string ToString() => Id;
}
