namespace Quorum.Operations.Roll;

/// <summary>The result of a dry run of Rollback that would restart slots.</summary>
internal sealed record PlannedRollback;
