namespace Quorum.Infra.Config;

/// <summary>Elasticsearch's node roles. An empty list means the default roles.</summary>
internal static class NodeRole
{
    public const string Master = "master", VotingOnly = "voting_only", Data = "data", Ingest = "ingest";
    public const string Content = "data_content", Hot = "data_hot", Frozen = "data_frozen";

    public static readonly IReadOnlyList<string> Tiers = [Content, Hot, "data_warm", "data_cold", Frozen];

    public static readonly IReadOnlyList<string> All =
        [Master, VotingOnly, Data, .. Tiers, Ingest, "ml", "remote_cluster_client", "transform"];

    public static readonly IReadOnlyList<string> DataOnly = [Data, Ingest, "remote_cluster_client", "transform"];

    /// <summary>Returns the first version that accepts the role in <c>node.roles</c>.</summary>
    public static Version FirstVersionWith(string role) => role switch
    {
        Frozen => new(7, 12),
        _ when Tiers.Contains(role) => new(7, 10),
        _ => new(7, 9),
    };

    public static bool IsInTier(IReadOnlyList<string> roles, string tier) =>
        roles is [] || roles.Contains(Data) || roles.Contains(tier);

    public static bool HoldsData(IReadOnlyList<string> roles) => Tiers.Any(tier => IsInTier(roles, tier));

    public static bool ServesClients(IReadOnlyList<string> roles) =>
        HoldsData(roles)
        || roles is [SlotSpec.CoordinatingOnly]
        || (roles.Contains(Ingest) && !roles.Contains(Master));
}
