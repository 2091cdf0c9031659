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

    /// <summary>For a definition: says whether these files declare it as the cluster has it.</summary>
    public Func<IReadOnlyList<Definition>, bool>? IsDeclaredBy { get; init; }

    /// <summary>Names the thing. A cut has the same key whatever the new value is.</summary>
    public string Key => $"{Verb.Split(" → ")[0]} {Name}";

    /// <summary>Returns one line for each verb, with every name.</summary>
    public static List<string> Lines(IEnumerable<Removal> removals) =>
    [
        .. from removal in removals
           group removal.Name by removal.Verb into names
           select names.Key == OfSlot
               ? $"remove {Words.Count(names.Count(), "slot")}: {Words.List(names)}"
               : $"{names.Key} {Words.List(names)}".TrimEnd(),
    ];
}
