namespace Quorum.Base.Clients.Elasticsearch;

/// <summary>The reason why a shard copy is unassigned.</summary>
/// <param name="IsLost">No node has the shard's data.</param>
/// <param name="Why">The most informative of Elasticsearch's explanations.</param>
/// <param name="HasExhaustedRetries">Allocation has failed so often that Elasticsearch no longer retries.</param>
/// <param name="MaxCopies">The maximum number of copies that the tier can hold. Set only if every node in the tier has a copy.</param>
internal sealed record CopyDiagnosis(bool IsLost, string Why, bool HasExhaustedRetries, int? MaxCopies);
