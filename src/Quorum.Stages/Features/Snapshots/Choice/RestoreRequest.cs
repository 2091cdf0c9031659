using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Features.Snapshots.Choice;

/// <summary>The options of a <c>RestoreData</c> command.</summary>
/// <param name="Snapshot">The snapshot's name or name prefix. Null selects the newest snapshot with the requested data.</param>
/// <param name="Indices">Names of indices and data streams. They may contain <c>*</c>.</param>
/// <param name="Prefix">The prefix for each restored name. An empty prefix keeps the original names.</param>
/// <param name="From">Where the snapshots are. Null means this cluster's own repository.</param>
internal sealed partial record RestoreRequest(
    string? Snapshot, string[] Indices, string[] Features, string Prefix, string? From)
{
    /// <summary>The feature name that selects the persistent settings, templates, pipelines and lifecycle policies.</summary>
    public const string GlobalState = "global-state";

    public const string Security = "security";

    public bool IsWholeCluster => this is { Indices: [], Features: [], Prefix: "" };

    /// <summary>If set, only snapshots that finished before this time are considered.</summary>
    internal DateTimeOffset? FinishedBefore { get; init; }

    /// <summary>True to first delete the existing indices and data streams that match the requested names.</summary>
    internal bool ReplacesExisting { get; init; }

    /// <summary>The value of <c>--restore-before</c>, formatted for the command line.</summary>
    internal string? BeforeText => FinishedBefore is { } time ? TextOf(time) : null;

    /// <summary>
    /// A hash of all restore options. When an interrupted command is repeated, it uses this key to find its saved progress.
    /// </summary>
    public string Key
    {
        get
        {
            var parameters = $"{Snapshot} {JoinedNames.Join(Indices)} {string.Join('+', Features)} {Prefix} {From}";
            if (FinishedBefore is not null || ReplacesExisting) parameters += $" {BeforeText} {ReplacesExisting}";
            return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(parameters)));
        }
    }

    /// <exception cref="InputException">A value is wrong. The message lists every wrong value.</exception>
    public static RestoreRequest Read(
        string? snapshot = null,
        string? indices = null,
        string? features = null,
        string? prefix = null,
        string? from = null,
        string? before = null,
        bool replaces = false)
    {
        // Without --restore-indices, --restore-replace selects all indices ("*"). An empty list would mean a full restore, which would also
        // overwrite this cluster's settings and policies.
        var indexNames = JoinedNames.Split(indices) ?? (replaces ? ["*"] : []);
        var featureNames = features?.Split('+') ?? [];
        var request = new RestoreRequest(snapshot, indexNames, featureNames, prefix ?? "", from)
        {
            FinishedBefore = before is null ? null : TimeParser.Parse(before),
            ReplacesExisting = replaces,
        };

        var problems = new List<InputProblem>();
        if (before is not null && request.FinishedBefore is null)
            problems.Add(new("RestoreBefore", before, "expected a time with its zone, e.g. 2027-01-31T14:05Z or 2027-01-31T15:05+01:00"));
        if (replaces && from is null)
            problems.Add(new(
                "RestoreReplace",
                "true",
                "works only with another cluster's snapshots, so add --restore-from CLUSTER. To restore an existing index "
                + "from this cluster's snapshots, use --restore-prefix instead, which gives the copy a new name"));
        if (replaces && prefix is not null) RefusePrefix("cannot be combined with RestoreReplace, which keeps the original names");

        ValidateValues(
            NamePattern(), "RestoreSnapshot", [snapshot],
            "a snapshot's name or the start of its name, in lower case, e.g. quorum-nightly-2027.01.31");
        ValidateValues(NamePattern(), "RestoreIndices", indexNames, "lower-case names of indices or data streams, e.g. books+logs-*");
        ValidateValues(WordPattern(), "RestoreFeatures", featureNames, $"names of features, e.g. kibana+{Security}+{GlobalState}");
        ValidateValues(WordPattern(), "RestorePrefix", [prefix], "up to 64 lower-case letters, digits, - and _, e.g. restored-");
        if (from is not null && SnapshotLocation.Parse(from) is null)
            problems.Add(new("RestoreFrom", from, $"expected {SnapshotLocation.ExpectedFormat}"));

        if (request.Prefix.StartsWith("quorum-", StringComparison.Ordinal))
            RefusePrefix("must not begin with quorum-: Quorum treats such indices as its own and may delete them");
        if (request is { Prefix: not "", Features: not [] })
            RefusePrefix("cannot be combined with RestoreFeatures: a feature state cannot be restored under another name");

        if (problems.Count > 0) throw new InputException(problems);
        return request;

        void ValidateValues(Regex pattern, string parameter, IEnumerable<string?> values, string expected)
        {
            foreach (var value in values.OfType<string>().Where(value => !pattern.IsMatch(value)))
                problems.Add(new(parameter, value, $"expected {expected}"));
        }

        void RefusePrefix(string why) => problems.Add(new("RestorePrefix", request.Prefix, why));
    }

    internal static string TextOf(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    internal static bool IsValidName(string text) => NamePattern().IsMatch(text);

    [GeneratedRegex("""^(?![-_])[^\p{Lu}\p{C}\s\\/?"<>|,#]{1,255}\z""")]
    private static partial Regex NamePattern();

    [GeneratedRegex(@"^[a-z0-9][a-z0-9_-]{0,63}\z")]
    private static partial Regex WordPattern();
}
