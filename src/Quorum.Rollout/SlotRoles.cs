namespace Quorum.Rollout;

/// <summary>Elasticsearch node roles that the order of a roll depends on.</summary>
[Flags]
internal enum SlotRoles
{
    None = 0,
    Master = 1,
    VotingOnly = 1 << 1,
    Data = 1 << 2,
    Content = 1 << 3,
    Hot = 1 << 4,
    Warm = 1 << 5,
    Cold = 1 << 6,
    Frozen = 1 << 7,
    Other = 1 << 8,
    AnyData = Data | Content | Hot | Warm | Cold | Frozen,
    All = Master | AnyData | Other,
}

/// <summary>The order in which kinds of slots are rolled: a kind is finished before the next begins.</summary>
internal enum RollPhase { Frozen, Cold, Warm, Hot, OtherData, NeitherDataNorMaster, MasterEligible }

internal static class Roles
{
    /// <summary>Roles by their names in <c>node.roles</c>; no name at all means that the setting is absent: every role.</summary>
    public static SlotRoles Parse(IReadOnlyList<string> names) => names.Count == 0 ? SlotRoles.All : Reported(names);

    /// <summary>Roles as a running node lists them; no name at all means that it only coordinates.</summary>
    public static SlotRoles Reported(IReadOnlyList<string> names) => names.Aggregate(SlotRoles.None, (roles, name) => roles | name switch
    {
        "master" => SlotRoles.Master,
        "voting_only" => SlotRoles.VotingOnly,
        "data" => SlotRoles.Data,
        "data_content" => SlotRoles.Content,
        "data_hot" => SlotRoles.Hot,
        "data_warm" => SlotRoles.Warm,
        "data_cold" => SlotRoles.Cold,
        "data_frozen" => SlotRoles.Frozen,
        _ => SlotRoles.Other,
    });

    /// <summary>The master and data roles; <c>data</c> stands for every tier. The others, such as ingest, change in any roll.</summary>
    public static SlotRoles Duties(this SlotRoles roles) =>
        ((roles & SlotRoles.Data) == 0 ? roles : roles | SlotRoles.AnyData) & ~SlotRoles.Other;

    /// <summary>Such a node fills its disk with a cache on purpose, and the low watermark does not apply to it.</summary>
    public static bool IsFrozenOnly(this SlotRoles roles) => (roles & SlotRoles.AnyData) == SlotRoles.Frozen;

    /// <summary>
    /// A slot of several tiers goes with the last of them, because it must not be upgraded before the tiers it depends on.
    /// </summary>
    public static RollPhase Phase(this SlotRoles roles) =>
        (roles & SlotRoles.Master) != 0 ? RollPhase.MasterEligible
        : (roles & SlotRoles.AnyData) == 0 ? RollPhase.NeitherDataNorMaster
        : (roles & (SlotRoles.Data | SlotRoles.Content)) != 0 ? RollPhase.OtherData
        : (roles & SlotRoles.Hot) != 0 ? RollPhase.Hot
        : (roles & SlotRoles.Warm) != 0 ? RollPhase.Warm
        : (roles & SlotRoles.Cold) != 0 ? RollPhase.Cold
        : RollPhase.Frozen;

    public static string Words(this RollPhase phase) => phase switch
    {
        RollPhase.Frozen => "frozen data",
        RollPhase.Cold => "cold data",
        RollPhase.Warm => "warm data",
        RollPhase.Hot => "hot data",
        RollPhase.OtherData => "other data",
        RollPhase.NeitherDataNorMaster => "neither data nor master",
        _ => "master-eligible",
    };
}
