namespace Quorum.Base.Clients.Elasticsearch;

/// <summary>The names of the index settings that ILM uses.</summary>
internal static class IlmSettings
{
    public const string PolicySetting = "index.lifecycle.name";
    public const string RolloverAlias = "index.lifecycle.rollover_alias";
    public const string IndexingComplete = "index.lifecycle.indexing_complete";
    public const string SkipSetting = "index.lifecycle.skip";

    /// <summary>Overrides the date from which Elasticsearch counts an index's age.</summary>
    public const string OriginSetting = "index.lifecycle.origination_date";

    /// <summary>The allocation filter with which a shrink gathers an index's shards on one node.</summary>
    public const string ShrinkNodeFilter = "index.routing.allocation.require._id";
}
