using Quorum.Cluster.Deployments;
using Quorum.Declarations;
using Quorum.Foundation;

namespace Quorum.History;

/// <summary>One thing that a deployment would take away, or one access that it would change.</summary>
/// <param name="Verb">It follows "a deployment would".</param>
/// <param name="Name">What the verb is done to. It is empty where the verb says it all.</param>
internal sealed record Removal(string Verb, string Name = "")
{
    public const string OfSlot = "remove the slot", OfEndedLogin = "give the login back to";

    /// <summary>The cluster would delete data sooner, which nothing can take back.</summary>
    public bool IsCut { get; init; }

    /// <summary>It changes who may do what. Earlier releases did not ask for that.</summary>
    public bool IsOfAccess { get; init; }

    /// <summary>It replaces a deployed value, whether or not anything is lost by that. Earlier releases did not ask for it.</summary>
    public bool IsUndoing { get; private init; }

    /// <summary>The id of the definition that it is about, if any.</summary>
    public string? About { get; init; }

    /// <summary>For a definition: says whether these files declare it as the cluster has it.</summary>
    public Func<IReadOnlyList<Definition>, bool>? IsDeclaredBy { get; init; }

    /// <summary>Names the thing. A cut has the same key whatever the new value is.</summary>
    public string Key => $"{Verb.Split(" → ")[0]} {Name}";

    public static Removal Undoing(Difference change) =>
        new($"undo a deployed change: {change}") { IsUndoing = true, About = change.Item.Name };

    /// <summary>Returns one line for each verb, with every name. A definition that would lose something is not listed twice.</summary>
    public static List<string> Lines(IEnumerable<Removal> removals) =>
    [
        .. from removal in removals
           where !removal.IsUndoing || !removals.Any(other => !other.IsUndoing && other.About == removal.About)
           group removal.Name by removal.Verb into names
           select names.Key == OfSlot
               ? $"remove {Words.Count(names.Count(), "slot")}: {Words.List(names)}"
               : $"{names.Key} {Words.List(names)}".TrimEnd(),
    ];
}
