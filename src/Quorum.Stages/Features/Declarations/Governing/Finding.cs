using Quorum.Features.Retentions;

namespace Quorum.Features.Declarations.Governing;

/// <summary>What is done about a governing change.</summary>
internal enum Ruling
{
    Write,

    /// <summary>The cluster's value stays, with a warning. Everything else is deployed.</summary>
    Leave,

    /// <summary>The write and those that depend on it wait for a consent.</summary>
    Withhold,
}

/// <summary>A governing change, with the writes that bring it about.</summary>
internal sealed record Finding(GoverningChange Change, IReadOnlyList<Change> Causes)
{
    public Ruling Ruling { get; init; } = Change.IsHold ? Ruling.Leave : Ruling.Withhold;

    /// <returns>Null if the change is harmless, or applies to no existing data.</returns>
    public static Finding? Of(GoverningChange? change, IReadOnlyList<string> data, IReadOnlyList<Change> causes)
    {
        if (change is null || data is [] || causes is []) return null;

        // A stream whose template stays as it is never asks, because earlier releases left every stream with its first lifecycle.
        var files = causes.Where(cause => !cause.Id.Kind.IsOfAStream).ToList();
        var isHold = files is [] || (files.TrueForAll(OnlyRevertsAnEdit) && change.IsOnlyLongerNow);
        return new(change with { Data = data, IsHold = isHold }, causes);
    }

    /// <summary>Joins the findings that have the same name, such as those for the streams of one template.</summary>
    public static List<Finding> Joined(IEnumerable<Finding?> findings) =>
    [
        .. from finding in findings.OfType<Finding>()
           group finding by (finding.Change.Name, finding.Change.IsHold) into same
           select new Finding(
               same.First().Change with { Data = [.. same.SelectMany(each => each.Change.Data)] },
               [.. same.SelectMany(each => each.Causes).DistinctBy(cause => cause.Id)]),
    ];

    private static bool OnlyRevertsAnEdit(Change change) =>
        change is { Stored: not null, Wanted: { } wanted, LastApplied: { } applied } && applied.DeclaredHash == wanted.Hash;
}
