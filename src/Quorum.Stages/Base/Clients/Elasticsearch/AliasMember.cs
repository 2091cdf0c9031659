namespace Quorum.Base.Clients.Elasticsearch;

/// <summary>An index of an alias.</summary>
/// <param name="IsWriteIndex">Null if the alias does not say. The index then takes the alias's writes if it is the only one.</param>
internal sealed record AliasMember(string Index, bool? IsWriteIndex);
