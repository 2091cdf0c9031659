using Quorum.Foundation;

namespace Quorum.Declarations.Deploying;

/// <summary>What applying <c>cluster/</c> would do.</summary>
internal sealed record DeclaredPlan(IReadOnlyList<string> Lines, IReadOnlyList<Problem> Warnings, bool Changes)
{
    private const string NotCompared = "not compared:";

    public static DeclaredPlan Empty { get; } = new([], [], Changes: false);

    public string Text => string.Concat(Lines.Concat(WarningLines).Select(line => $"{line}\n"));

    /// <summary>The lines to print even if nothing changes: the warnings, and what could not be compared.</summary>
    public IEnumerable<string> Notes => Lines.Where(line => line.StartsWith(NotCompared, StringComparison.Ordinal)).Concat(WarningLines);

    private IEnumerable<string> WarningLines => Warnings.Select(warning => $"warning: {warning}");
}
