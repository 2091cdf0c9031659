namespace Quorum.Clients.Elasticsearch;

/// <summary>Why a copy of a shard has no node.</summary>
/// <param name="IsLost">No node has the shard's data.</param>
/// <param name="Why">Elasticsearch's most telling reason.</param>
/// <param name="IsGivenUp">It has failed so often that Elasticsearch no longer retries.</param>
/// <param name="MostCopies">The number of nodes in its tier, if each of them has a copy already. Otherwise null.</param>
internal sealed record CopyDiagnosis(bool IsLost, string Why, bool IsGivenUp, int? MostCopies);
