namespace Quorum.Base.Clients.Elasticsearch;

/// <summary>A shard copy that Elasticsearch has stopped trying to allocate.</summary>
/// <param name="Nodes">The names of the nodes that it failed on.</param>
/// <param name="Details">The last failure, with its stack trace.</param>
internal sealed record FailedCopy(string Index, int Shard, IReadOnlyList<string> Nodes, string Details);
