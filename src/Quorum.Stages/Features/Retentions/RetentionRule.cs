namespace Quorum.Features.Retentions;

/// <summary>One field that differs between two versions of a definition.</summary>
internal sealed record FieldChange(string Path, RetentionTerms Before, RetentionTerms After)
{
    /// <param name="ifAbsent">What Elasticsearch assumes without the field. By default, adding or removing it is no rise.</param>
    public bool Rises(double ifAbsent = double.NaN) => After.Amount(Path, ifAbsent) >= Before.Amount(Path, ifAbsent);

    public bool StartsWith(string prefix) => Path.StartsWith(prefix, StringComparison.Ordinal);

    public override string ToString() =>
        $"{Path} {Before.Fields.GetValueOrDefault(Path, "(none)")} → {After.Fields.GetValueOrDefault(Path, "(none)")}";
}

/// <summary>
/// Decides whether a definition that governs existing data may be overwritten unasked. The rule lists what is harmless, so a case that
/// nobody thought of costs a question, and no data.
/// </summary>
/// <param name="harmless">Each function recognises one kind of difference that deletes nothing sooner.</param>
internal sealed class RetentionRule(IReadOnlyList<Func<FieldChange, bool>> harmless)
{
    private const double Unlimited = double.PositiveInfinity;

    /// <summary>Add an entry only if Elasticsearch's source shows it to be safe, and extend the property test's model.</summary>
    public static IReadOnlyList<Func<FieldChange, bool>> Harmless { get; } =
    [
        // Nothing is deleted any more, or the delete phase is removed.
        field => field.After.Fields.Count == 0,
        field => field.StartsWith("delete.") && !field.After.Has(RetentionTerms.DeleteAge),

        field => field.Path is RetentionTerms.DeleteAge && field.Rises(Unlimited),
        field => field.Path.Split('.') is [.., "data_retention"] && field.Rises(Unlimited),
        field => field.Path is "hot.min_age" or "warm.min_age" or "cold.min_age" or "frozen.min_age" && field.Rises(0),
        field => field.StartsWith("hot.rollover.max_") && field.Rises(Unlimited),
        field => field.StartsWith("hot.rollover.min_") && field.Rises(0),

        // The delete phase begins only when the phase before it has ended. An earlier phase is therefore free only below the delete age.
        field => field.Path is "warm.min_age" or "cold.min_age" or "frozen.min_age"
            && !field.After.HasLossyAction
            && field.After.Amount(RetentionTerms.DeleteAge) >= field.Before.Amount(field.Path),

        // Removing expire_after alone is not harmless: Elasticsearch then deletes each partial snapshot after the next complete one.
        field => field.Path is "retention.expire_after" && field.Rises(),
        field => field.Path is "retention.min_count" && field.Rises(0),
        field => field.Path is "retention.max_count" && field.Rises(Unlimited),

        // A faster schedule pushes older snapshots out of a count sooner.
        field => field.Path is "schedule"
            && field.After.Has("retention.expire_after")
            && !field.After.Has("retention.max_count")
            && !field.Before.Has("retention.min_count"),
    ];

    public static RetentionRule Default { get; } = new(Harmless);

    /// <summary>A definition that lost no data has no recorded fields, so only those that lose data are known to be new.</summary>
    public static string Describe(RetentionTerms before, RetentionTerms after) =>
        string.Join(", ", Differences(before, after).Where(field => before.Fields.Count > 0 || RetentionTerms.LosesData(field.Path)));

    public bool IsHarmless(RetentionTerms before, RetentionTerms after) =>
        Differences(before, after).All(field => harmless.Any(covers => covers(field)));

    private static IEnumerable<FieldChange> Differences(RetentionTerms before, RetentionTerms after) =>
        before.PathsDifferingFrom(after).Select(path => new FieldChange(path, before, after));
}
