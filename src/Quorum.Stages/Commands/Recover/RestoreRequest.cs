using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Quorum.Foundation;

namespace Quorum.Snapshots;

/// <summary>What a person asks of <c>RestoreData</c>.</summary>
/// <param name="Snapshot">Its name, or how it begins; null: the newest that holds what is asked for.</param>
/// <param name="Indices">Indices and data streams, with <c>*</c>.</param>
/// <param name="Prefix">Put before each restored name; empty keeps the names.</param>
/// <param name="From">Null: this cluster's own repository.</param>
public sealed partial record RestoreRequest(string? Snapshot, string[] Indices, string[] Features, string Prefix, string? From)
{
    /// <summary>Asked for like a feature: persistent settings, templates, pipelines and lifecycle policies.</summary>
    public const string GlobalState = "global-state";

    public const string Security = "security";

    public bool IsWholeCluster => this is { Indices: [], Features: [], Prefix: "" };

    /// <summary>The same for the same command.</summary>
    public string Key => Convert.ToHexStringLower(SHA256.HashData(
        Encoding.UTF8.GetBytes($"{Snapshot} {string.Join('+', Indices)} {string.Join('+', Features)} {Prefix} {From}")));

    /// <exception cref="InputException">All that is wrong.</exception>
    public static RestoreRequest Read(
        string? snapshot = null, string? indices = null, string? features = null, string? prefix = null, string? from = null)
    {
        var request = new RestoreRequest(snapshot, indices?.Split('+') ?? [], features?.Split('+') ?? [], prefix ?? "", from);
        List<InputProblem> problems =
        [
            .. Unlike(Name(), "RestoreSnapshot", [snapshot], "a snapshot's name or its beginning, e.g. quorum-nightly-2027.01.31"),
            .. Unlike(Name(), "RestoreIndices", request.Indices, "lower-case names of indices or data streams, e.g. books+logs-*"),
            .. Unlike(Word(), "RestoreFeatures", request.Features, $"names of features, e.g. kibana+{Security}+{GlobalState}"),
            .. Unlike(Word(), "RestorePrefix", [prefix], "up to 64 lower-case letters, digits, - and _, e.g. restored-"),
            .. Unlike(Place(), "RestoreFrom", [from], "a cluster's name, its snapshot bucket, or a folder of our own bucket, e.g. moved/"),
        ];
        if (request.Prefix.StartsWith("quorum-", StringComparison.Ordinal))
            problems.Add(new("RestorePrefix", request.Prefix, "must not begin with quorum-: Quorum deletes such indices as its own"));
        if (request is { Prefix: not "", Features: not [] })
            problems.Add(new(
                "RestorePrefix", request.Prefix, "leave it out with RestoreFeatures: a feature's state cannot get another name"));
        return problems.Count == 0 ? request : throw new InputException(problems);
    }

    private static IEnumerable<InputProblem> Unlike(Regex form, string parameter, IEnumerable<string?> values, string right) =>
        values.OfType<string>().Where(value => !form.IsMatch(value))
            .Select(value => new InputProblem(parameter, value, $"expected {right}"));

    [GeneratedRegex("""^(?![-_])[^\p{Lu}\p{C}\s\\/?"<>|,#]{1,255}\z""")]
    private static partial Regex Name();

    [GeneratedRegex(@"^[a-z0-9][a-z0-9_-]{0,63}\z")]
    private static partial Regex Word();

    [GeneratedRegex(@"^[a-z0-9][a-z0-9_.-]{0,62}/?\z")]
    private static partial Regex Place();
}
