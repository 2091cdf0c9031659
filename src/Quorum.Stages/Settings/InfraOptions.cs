using System.Text.RegularExpressions;
using Quorum.Foundation;
using Quorum.Infra;

namespace Quorum.Settings;

/// <summary>Reads the <c>key=value</c> pairs that set what has no parameter of its own, e.g. <c>natGateways=one</c>.</summary>
public static partial class InfraOptions
{
    public const string Parameter = "InfraOptions";

    private const string OfThePipeline = "keptSlots";

    internal static IEnumerable<string> Keys =>
    [
        .. InfraConfigKeys.All.Select(key => key.Name).Where(key => Setting.OfKey(key) is null && key != OfThePipeline), "allow", "refresh",
    ];

    /// <summary>For settings that are made in code. It reads the pairs; only <see cref="SettingsReader"/> checks the rules.</summary>
    /// <exception cref="InputException">A pair is malformed, unknown or given twice.</exception>
    public static QuorumSettings WithInfraOptions(this QuorumSettings settings, string? text)
    {
        var problems = new List<InputProblem>();
        var changed = Apply(settings, text, problems);
        return problems.Count == 0 ? changed : throw new InputException(problems);
    }

    /// <param name="text">
    /// Pairs separated by semicolons, spaces or commas; null and empty mean none. The items of a list are joined by commas, spaces or +.
    /// </param>
    internal static QuorumSettings Apply(QuorumSettings settings, string? text, List<InputProblem> problems)
    {
        // On the embedded AWS, each step of a roll would wait a minute for a load balancer.
        var infra = settings.Infra with { MasterInstanceType = settings.InstanceType, LoadBalancer = settings.Cloud == CloudKind.Aws };
        var options = settings.Provision;
        var seen = new HashSet<string>();
        foreach (var pair in Pairs(text))
        {
            if (pair.Split('=', 2) is not [{ Length: > 0 } key, { Length: > 0 } value])
                Refuse(pair, "expected key=value, e.g. natGateways=one");
            else if (!seen.Add(key)) Refuse(pair, $"give {key} only once");
            else if (key == "allow") options = options with { Allow = TypedText.Items(value) };
            else if (key == "refresh" && TypedText.Truth(value) is { } refresh) options = options with { Refresh = refresh };
            else if (key == "refresh") Refuse(pair, "expected refresh=true or refresh=false");
            else if (Setting.OfKey(key) is { } setting) Refuse(key, $"is given by the parameter {setting.Parameter}");
            else if (key == OfThePipeline || InfraConfigKeys.Find(key) is not { } known)
                Refuse(key, $"expected one of {string.Join(", ", Keys)}");
            else if (known.Set(infra, Normalized(key, value)) is { } changed) infra = changed;
            else Refuse(pair, $"expected {known.Right}");
        }

        return settings with { Infra = infra, Provision = options };

        void Refuse(string value, string right) => problems.Add(new(Parameter, value, right));
    }

    /// <returns>Null for an unknown key.</returns>
    internal static ValueForm? FormOf(string key) => key switch
    {
        "allow" => new(typeof(IReadOnlyList<string>)),
        "refresh" => new(typeof(bool)),
        _ => InfraConfigKeys.Find(key) is { } known ? ValueForm.Of(known.Property) : null,
    };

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
        var spaced = JoinedKey().Replace(part, joined => FormOf(joined.Groups["key"].Value) is null ? joined.Value : " ");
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
        if (FormOf(key)?.Type == typeof(bool) && TypedText.Truth(value) is { } truth) return truth ? "true" : "false";
        if (!IsList(key)) return value;
        // The name of an IAM role may have a plus sign in it.
        var items = value.Contains("arn:", StringComparison.Ordinal)
            ? value.Replace("+arn:", ",arn:", StringComparison.Ordinal).Split(',', StringSplitOptions.RemoveEmptyEntries)
            : TypedText.Items(value);
        return items.Length == 0 ? value : string.Join(',', items);
    }

    private static bool IsList(string key) => FormOf(key) is { IsList: true };

    private static string KeyOf(string pair) => pair.Split('=', 2)[0];

    [GeneratedRegex(@"[,+](?=\s*(?<key>\w+)=)")]
    private static partial Regex JoinedKey();
}
