using System.Text.RegularExpressions;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Settings;

namespace Quorum.Provisioning;

/// <summary>Options of this stage alone, written as <c>key=value</c> pairs in the parameter <see cref="Parameter"/>.</summary>
public sealed partial record ProvisionOptions
{
    public const string Parameter = "InfraOptions";

    /// <summary>Keys of the infrastructure's configuration without a parameter of their own, e.g. <c>natGateways=one</c>.</summary>
    public IReadOnlyDictionary<string, string> Infra { get; init; } = new Dictionary<string, string>();

    /// <summary>
    /// Where Pulumi keeps its state, e.g. <c>s3://bucket?region=eu-central-1</c>; null: the one that <c>pulumi login</c> chose.
    /// </summary>
    public string? StateBackend => Infra.GetValueOrDefault("stateBackend");

    /// <summary>
    /// e.g. <c>awskms://alias/quorum-state?region=eu-central-1</c>; null: Pulumi's default, which is a passphrase for a state backend of
    /// your own.
    /// </summary>
    public string? SecretsProvider => Infra.GetValueOrDefault("secretsProvider");

    /// <summary>Reads the account's real state before planning, so that what somebody deleted by hand is made again.</summary>
    public bool Refresh { get; init; } = true;

    /// <summary>Names of guarded resources that this run may replace or delete: the parameter <c>Allow</c>.</summary>
    public IReadOnlyList<string> Allow { get; init; } = [];

    /// <summary>True when this run has only the deploy role's rights. The pipeline finds that out; nobody sets it.</summary>
    public bool AsDeployRole { get; init; }

    /// <param name="text">
    /// Pairs separated by semicolons, spaces or commas; null and empty mean none. The items of a list are joined by commas, spaces or +.
    /// </param>
    /// <exception cref="InputException">A pair is malformed or given twice.</exception>
    public static ProvisionOptions Parse(string? text)
    {
        var problems = new List<InputProblem>();
        var options = new ProvisionOptions();
        var infra = new Dictionary<string, string>();
        var seen = new HashSet<string>();
        foreach (var pair in Pairs(text))
        {
            if (pair.Split('=', 2) is not [{ Length: > 0 } key, { Length: > 0 } value])
                problems.Add(new(Parameter, pair, "key=value, e.g. natGateways=one"));
            else if (!seen.Add(key))
                problems.Add(new(Parameter, pair, $"{key} once"));
            else if (key == "allow") options = options with { Allow = TypedText.Items(value) };
            else if (key == "refresh" && TypedText.Truth(value) is { } refresh) options = options with { Refresh = refresh };
            else if (key == "refresh") problems.Add(new(Parameter, pair, "refresh=true or refresh=false"));
            else infra[key] = Normalized(key, value);
        }

        return problems.Count == 0 ? options with { Infra = infra } : throw new InputException(problems);
    }

    /// <summary>
    /// The options of a profile together with those of one command: a later source changes the keys that it names and keeps the others.
    /// </summary>
    /// <param name="sources">The most general one first.</param>
    public static string Merge(IEnumerable<string?> sources)
    {
        var merged = new List<string>();
        foreach (var pairs in sources.Select(Pairs))
        {
            merged.RemoveAll(known => pairs.Any(pair => KeyOf(pair) == KeyOf(known)));
            merged.AddRange(pairs);
        }

        return string.Join(';', merged);
    }

    private static string[] Pairs(string? text) => [.. (text ?? "").Split(';').SelectMany(PairsOfPart)];

    private static List<string> PairsOfPart(string part)
    {
        var pairs = new List<string>();
        var spaced = JoinedKey().Replace(part, joined => TypeOf(joined.Groups["key"].Value) is null ? joined.Value : " ");
        foreach (var word in spaced.Split().Select(TypedText.Trim).Where(word => word.Length > 0))
        {
            if (pairs is [.., var last] && last.Contains('=') && IsList(KeyOf(last)) && !word.Contains('=')) pairs[^1] += $",{word}";
            else pairs.Add(word);
        }

        return pairs;
    }

    /// <summary>As the infrastructure reads it.</summary>
    private static string Normalized(string key, string value)
    {
        if (TypeOf(key) == typeof(bool) && TypedText.Truth(value) is { } truth) return truth ? "true" : "false";
        if (!IsList(key)) return value;
        // The name of an IAM role may have a plus sign in it.
        var items = value.Contains("arn:", StringComparison.Ordinal)
            ? value.Replace("+arn:", ",arn:", StringComparison.Ordinal).Split(',', StringSplitOptions.RemoveEmptyEntries)
            : TypedText.Items(value);
        return items.Length == 0 ? value : string.Join(',', items);
    }

    private static bool IsList(string key) => TypeOf(key) == typeof(IReadOnlyList<string>);

    private static Type? TypeOf(string key) => key switch
    {
        "" => null,
        "allow" => typeof(IReadOnlyList<string>),
        "refresh" => typeof(bool),
        _ => typeof(InfraConfig).GetProperty(char.ToUpperInvariant(key[0]) + key[1..])?.PropertyType,
    };

    private static string KeyOf(string pair) => pair.Split('=', 2)[0];

    [GeneratedRegex(@"[,+](?=\s*(?<key>\w+)=)")]
    private static partial Regex JoinedKey();
}
