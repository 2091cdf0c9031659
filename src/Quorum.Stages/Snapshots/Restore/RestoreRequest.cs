using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Quorum.Foundation;
using Quorum.Snapshots.Restore;

namespace Quorum.Snapshots;

/// <summary>What a person asks of <c>RestoreData</c>.</summary>
/// <param name="Snapshot">
/// The snapshot's name or its beginning. Null means the newest that holds what is asked for.
/// </param>
/// <param name="Indices">Names of indices and data streams. They may contain <c>*</c>.</param>
/// <param name="Prefix">Goes before each restored name. An empty prefix keeps the names.</param>
/// <param name="From">Where the snapshots are. Null means this cluster's own repository.</param>
public sealed partial record RestoreRequest(
    string? Snapshot, string[] Indices, string[] Features, string Prefix, string? From)
{
    /// <summary>
    /// Names the persistent settings, templates, pipelines and lifecycle policies. A person asks for them like a
    /// feature.
    /// </summary>
    public const string GlobalState = "global-state";

    public const string Security = "security";

    public bool IsWholeCluster => this is { Indices: [], Features: [], Prefix: "" };

    /// <summary>Only snapshots that had ended by then count.</summary>
    internal DateTimeOffset? Before { get; init; }

    /// <summary>What the cluster has under the names that are asked for is deleted first.</summary>
    internal bool Replaces { get; init; }

    /// <summary>The time as it is typed.</summary>
    internal string? BeforeText => Before?.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    /// <summary>
    /// A hash of all parameters. A repeated command has the same key, and so recognises the record of its interrupted
    /// run.
    /// </summary>
    public string Key
    {
        get
        {
            var parameters = $"{Snapshot} {string.Join('+', Indices)} {string.Join('+', Features)} {Prefix} {From}";
            if (Before is not null || Replaces) parameters += $" {BeforeText} {Replaces}";
            return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(parameters)));
        }
    }

    /// <exception cref="InputException">A value is wrong. The message lists every wrong value.</exception>
    public static RestoreRequest Read(
        string? snapshot = null,
        string? indices = null,
        string? features = null,
        string? prefix = null,
        string? from = null) => Read(snapshot, indices, features, prefix, from, before: null, replaces: false);

    /// <inheritdoc cref="Read(string, string, string, string, string)"/>
    internal static RestoreRequest Read(
        string? snapshot, string? indices, string? features, string? prefix, string? from, string? before, bool replaces)
    {
        // A refresh takes the other cluster's data, and leaves this one's settings and policies as they are.
        var indexNames = indices?.Split('+') ?? (replaces ? ["*"] : []);
        var featureNames = features?.Split('+') ?? [];
        var request = new RestoreRequest(snapshot, indexNames, featureNames, prefix ?? "", from)
        {
            Before = before is null ? null : PastedTime.Parse(before),
            Replaces = replaces,
        };

        var problems = new List<InputProblem>();
        if (before is not null && request.Before is null)
            problems.Add(new("RestoreBefore", before, "expected a time with its zone, e.g. 2027-01-31T14:05Z or 2027-01-31T15:05+01:00"));
        if (replaces && from is null)
            problems.Add(new("RestoreReplace", "true", "add --restore-from: only another cluster's data replaces this one's"));
        if (replaces && prefix is not null) RefusePrefix("leave it out with RestoreReplace, which keeps the names");

        Expect(
            Name(), "RestoreSnapshot", [snapshot],
            "a snapshot's name or its beginning, e.g. quorum-nightly-2027.01.31");
        Expect(Name(), "RestoreIndices", indexNames, "lower-case names of indices or data streams, e.g. books+logs-*");
        Expect(Word(), "RestoreFeatures", featureNames, $"names of features, e.g. kibana+{Security}+{GlobalState}");
        Expect(Word(), "RestorePrefix", [prefix], "up to 64 lower-case letters, digits, - and _, e.g. restored-");
        if (from is not null && SourcePlace.Parse(from) is null)
            problems.Add(new("RestoreFrom", from, $"expected {SourcePlace.Expected}"));

        if (request.Prefix.StartsWith("quorum-", StringComparison.Ordinal))
            RefusePrefix("must not begin with quorum-: Quorum deletes such indices as its own");
        if (request is { Prefix: not "", Features: not [] })
            RefusePrefix("leave it out with RestoreFeatures: a feature's state cannot get another name");

        if (problems.Count > 0) throw new InputException(problems);
        return request;

        void Expect(Regex form, string parameter, IEnumerable<string?> values, string expected)
        {
            foreach (var value in values.OfType<string>().Where(value => !form.IsMatch(value)))
                problems.Add(new(parameter, value, $"expected {expected}"));
        }

        void RefusePrefix(string why) => problems.Add(new("RestorePrefix", request.Prefix, why));
    }

    internal static bool IsName(string text) => Name().IsMatch(text);

    [GeneratedRegex("""^(?![-_])[^\p{Lu}\p{C}\s\\/?"<>|,#]{1,255}\z""")]
    private static partial Regex Name();

    [GeneratedRegex(@"^[a-z0-9][a-z0-9_-]{0,63}\z")]
    private static partial Regex Word();
}
