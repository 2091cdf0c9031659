using Quorum.Foundation;

namespace Quorum.Declarations.Deploying;

/// <summary>What applying <c>cluster/</c> would do.</summary>
internal sealed record DeclaredPlan(IReadOnlyList<string> Lines, IReadOnlyList<Problem> Warnings, bool Changes)
{
    public static DeclaredPlan Empty { get; } = new([], [], Changes: false);

    public string Text => string.Concat(Lines.Concat(Warnings.Select(warning => $"warning: {warning}")).Select(line => $"{line}\n"));
}
