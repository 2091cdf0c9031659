using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Input.Settings;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;

namespace Quorum.Operations.Moving;

/// <summary>The validated options of <c>MoveIn</c>.</summary>
/// <param name="From">The location of the snapshots. It is empty when the user abandons the moves from all sources.</param>
/// <param name="Snapshot">Null selects the newest snapshot that contains any of the indices.</param>
/// <param name="OldCluster">The old cluster's address, or null if the old cluster should not be queried.</param>
internal sealed record MoveRequest(
    string From, string[] Indices, string[] Except, string? Snapshot, Uri? OldCluster, bool IsFinalRound)
{
    /// <summary>The value of <c>--move-give-up</c>: "delete" or "keep" the copied indices. Null if the option is not set.</summary>
    public string? AbandonAction { get; private init; }

    /// <exception cref="InputException">Some values are invalid. The exception lists all of them.</exception>
    public static MoveRequest Read(
        string? from,
        string? indices,
        string? except,
        string? snapshot,
        string? oldCluster,
        bool isFinalRound,
        string? abandonAction = null)
    {
        var problems = new List<InputProblem>();
        var needsSource = from is not null || abandonAction is null;
        if (needsSource && SnapshotLocation.Parse(from ?? "") is null)
            problems.Add(new("MoveFrom", from ?? "", $"expected {SnapshotLocation.ExpectedFormat}"));
        if (abandonAction is not (null or UnfinishedMove.Delete or UnfinishedMove.Keep))
            problems.Add(new(
                "MoveGiveUp",
                abandonAction,
                $"expected {UnfinishedMove.Delete} or {UnfinishedMove.Keep}, to choose what happens to the copied indices"));
        if (abandonAction is not null && isFinalRound)
            problems.Add(new("MoveLast", "true", "this option cannot be combined with --move-give-up"));

        var included = ParsePatterns("MoveIndices", indices ?? "*");
        var excluded = ParsePatterns("MoveExcept", except);
        if (snapshot is not null && !RestoreRequest.IsValidName(snapshot))
            problems.Add(new("MoveSnapshot", snapshot, "expected a snapshot's name, e.g. move-3"));

        // The value is not shown, because it may hold a password.
        var address = AddressOf(oldCluster);
        if (oldCluster is not null && address is null)
            problems.Add(new(
                "MoveOldCluster",
                InputProblem.Secret,
                $"expected only scheme, host and port, e.g. https://old.example.com:9200; {OldLogin.Hint}"));

        // The final MoveIn run needs the snapshot's name, or the old cluster's address to verify the data. Taking the newest snapshot
        // unchecked could lose writes: if the final snapshot is still in progress, this cluster sees only older snapshots.
        if (isFinalRound && abandonAction is null && snapshot is null && oldCluster is null)
            problems.Add(new(
                "MoveLast",
                "true",
                "the last round must not miss any writes. Either add --move-old-cluster, so that Quorum can compare the clusters, "
                    + "or set --move-snapshot to a snapshot taken after writes to the old cluster stopped"));

        if (problems.Count > 0) throw new InputException(problems);
        return new(from ?? "", included, excluded, snapshot, address, isFinalRound) { AbandonAction = abandonAction };

        string[] ParsePatterns(string parameter, string? optionValue)
        {
            var patterns = JoinedNames.Split(optionValue) ?? [];
            foreach (var invalid in patterns.Where(pattern => !RestoreRequest.IsValidName(pattern)))
                problems.Add(new(parameter, invalid, "expected lower-case names of indices, e.g. books+shop-*"));
            return patterns;
        }
    }

    /// <summary>Returns whether the index is selected. Internal indices of Elasticsearch, Kibana and Quorum are never selected.</summary>
    public bool Selects(string name)
    {
        var originalName = IndexNameVariants.OriginalName(name);
        return RestoreSelection.IsUserData(originalName) && Indices.Any(MatchesIndex) && !Except.Any(MatchesIndex);

        bool MatchesIndex(string pattern) => RestoreSelection.Matches(pattern, name) || RestoreSelection.Matches(pattern, originalName);
    }

    /// <summary>Returns whether ILM was still building the index from another one that is moved.</summary>
    public bool IsDuplicate(string index, IndexNameVariants variants) => variants.SourceOf(index) is { } source && Selects(source);

    /// <summary>
    /// Returns whether <c>--move-except</c> lists the alias by its exact name. Wildcards in that option apply only to indices.
    /// </summary>
    public bool ExcludesAlias(string alias) => Except.Contains(alias, StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the selected indices and data streams, including any that the snapshot failed to save.</summary>
    public List<string> NamesIn(SnapshotContent snapshot)
    {
        var indices = snapshot.Indices.Union(snapshot.Failures.Select(failure => failure.Index));
        var variants = IndexNameVariants.From(snapshot);
        var names = indices.Where(index => !IsDuplicate(index, variants)).Select(index => RestoreSelection.StreamOf(index) ?? index);
        return [.. names.Distinct().Where(Selects).Order(StringComparer.Ordinal)];
    }

    private static Uri? AddressOf(string? text)
    {
        if (!Uri.TryCreate(text, UriKind.Absolute, out var address)) return null;
        return address is { Scheme: "http" or "https", UserInfo: "", PathAndQuery: "/", Fragment: "" } ? address : null;
    }
}
