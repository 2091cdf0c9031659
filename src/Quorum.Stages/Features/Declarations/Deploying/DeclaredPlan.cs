using Quorum.Features.Declarations.Indices;
using Quorum.Features.Retentions;
using Quorum.Foundation;

namespace Quorum.Features.Declarations.Deploying;

/// <summary>What applying <c>cluster/</c> would do.</summary>
internal sealed record DeclaredPlan(IReadOnlyList<string> Lines, IReadOnlyList<Problem> Warnings, bool HasChanges)
{
    public static DeclaredPlan Empty { get; } = new([], [], HasChanges: false);

    /// <summary>One line for each comparison or validation that could not run.</summary>
    public IReadOnlyList<string> SkippedChecks { get; init; } = [];

    /// <summary>The differences that Deploy would leave and warn of, such as a disabled user. They are among the lines.</summary>
    public IReadOnlyList<Change> UnfixedDifferences { get; init; } = [];

    /// <summary>The changes that need a consent, because they could delete existing data sooner.</summary>
    public IReadOnlyList<GoverningChange> Governing { get; init; } = [];

    /// <inheritdoc cref="IndexPlan.Notices"/>
    public IReadOnlyList<Problem> IndexNotices { get; init; } = [];

    public string Text => string.Concat(Lines.Concat(SkippedAndWarnings).Select(line => $"{line}\n"));

    /// <summary>The lines to print even if nothing changes: the warnings, and what could not be compared.</summary>
    public IEnumerable<string> Notes => UnfixedDifferences.Select(change => $"warning: {change}").Concat(SkippedAndWarnings);

    private IEnumerable<string> SkippedAndWarnings => SkippedChecks
        .Concat(Warnings.Select(warning => $"warning: {warning}"))
        .Concat(IndexNotices.SelectMany(notice => notice.Remedy.Select(step => $"  → {step}").Prepend($"warning: {notice}")));

    /// <summary>Adds the plan for the indices. Their changes replace a first line that says that nothing changes.</summary>
    public DeclaredPlan With(IndexPlan indices) => this with
    {
        Lines = [.. Lines.Skip(HasChanges || indices.Lines is [] ? 0 : 1), .. indices.Lines],
        HasChanges = HasChanges || indices.Lines.Count > 0,
        IndexNotices = indices.Notices,
    };
}
