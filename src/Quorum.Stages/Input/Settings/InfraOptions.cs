using System.Text.RegularExpressions;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Input.Settings;

namespace Quorum.Settings;

/// <summary>
/// Reads the <c>key=value</c> pairs that set what has no parameter of its own, e.g. <c>natGateways=one</c>.
/// </summary>
public static partial class InfraOptions
{
    public const string Parameter = "InfraOptions";

    /// <summary>Only the pipeline sets this key.</summary>
    private const string PipelineKey = "keptSlots";

    internal static IEnumerable<string> Keys =>
    [
        .. InfraConfigKeys.All.Select(key => key.Name).Where(key => Setting.OfKey(key) is null && key != PipelineKey),
        "allow",
        "refresh",
    ];

    /// <summary>
    /// Applies the pairs to settings that are made in code. Only <see cref="SettingsReader"/> checks the rules.
    /// </summary>
    /// <exception cref="InputException">A pair is malformed, unknown or given twice.</exception>
    public static QuorumSettings WithInfraOptions(this QuorumSettings settings, string? text)
    {
        var problems = new List<InputProblem>();
        var changed = Apply(settings, text, problems);
        if (problems.Count > 0) throw new InputException(problems);

        return changed;
    }

    /// <param name="text">
    /// Pairs separated by semicolons, spaces or commas. Null and empty mean none. The items of a list are joined by
    /// commas, spaces or +.
    /// </param>
    internal static QuorumSettings Apply(QuorumSettings settings, string? text, List<InputProblem> problems)
    {
        var infra = settings.Infra with
        {
            MasterInstanceType = settings.InstanceType,
            // On the embedded AWS, each step of a roll would wait a minute for a load balancer.
            LoadBalancer = settings.Cloud == CloudKind.Aws,
        };
        var options = settings.Provision;

        var seen = new HashSet<string>();
        foreach (var pair in Pairs(text))
        {
            if (pair.Split('=', 2) is not [{ Length: > 0 } key, { Length: > 0 } value])
                Refuse(pair, "expected key=value, e.g. natGateways=one");
            else if (!seen.Add(key)) Refuse(pair, $"give {key} only once");
            else if (key == "allow") options = options with { Allow = TypedText.Items(value) };
            else if (key == "refresh") SetRefresh(pair, value);
            else SetInfraKey(pair, key, value);
        }

        return settings with { Infra = infra, Provision = options };

        void SetRefresh(string pair, string value)
        {
            if (TypedText.Truth(value) is { } refresh) options = options with { Refresh = refresh };
            else Refuse(pair, "expected refresh=true or refresh=false");
        }

        void SetInfraKey(string pair, string key, string value)
        {
            if (Setting.OfKey(key) is { } setting)
            {
                Refuse(key, $"is given by the parameter {setting.Parameter}");
                return;
            }

            var known = key == PipelineKey ? null : InfraConfigKeys.Find(key);
            if (known is null)
            {
                Refuse(key, $"expected one of {Words.List(Keys)}");
                return;
            }

            var changed = known.Set(infra, Normalized(key, value));
            if (changed is null) Refuse(pair, $"expected {known.Right}");
            else infra = changed;
        }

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
    /// Merges the options of a profile with those of one command. A later source changes the keys that it names, and
    /// keeps the others.
    /// </summary>
    /// <param name="sources">The most general source comes first.</param>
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
        var spaced = JoinedKey().Replace(part, SpaceBeforeKnownKey);
        var words = spaced.Split().Select(TypedText.Trim).Where(word => word.Length > 0);

        var pairs = new List<string>();
        foreach (var word in words)
        {
            var continuesList = pairs.Count > 0 && IsListPair(pairs[^1]) && !word.Contains('=');
            if (continuesList) pairs[^1] += $",{word}";
            else pairs.Add(word);
        }

        return pairs;
    }

    private static string SpaceBeforeKnownKey(Match separator) =>
        FormOf(separator.Groups["key"].Value) is null ? separator.Value : " ";

    /// <summary>Returns the value in the form that the infrastructure reads.</summary>
    private static string Normalized(string key, string value)
    {
        if (FormOf(key)?.Type == typeof(bool) && TypedText.Truth(value) is { } truth) return truth ? "true" : "false";
        if (!IsList(key)) return value;

        var items = key == "alarmEmails" ? MailAddresses(value) : ListItems(value);
        return items.Length == 0 ? value : string.Join(',', items);
    }

    private static string[] ListItems(string value)
    {
        if (!value.Contains("arn:", StringComparison.Ordinal)) return TypedText.Items(value);

        // The name of an IAM role may have a plus sign in it.
        var withCommas = value.Replace("+arn:", ",arn:", StringComparison.Ordinal);
        return withCommas.Split(',', StringSplitOptions.RemoveEmptyEntries);
    }

    /// <summary>A plus sign before the @ is part of the address, as in <c>ops+search@example.org</c>.</summary>
    private static string[] MailAddresses(string value) =>
        PlusAfterDomain().Replace(value, ",").Split(',', StringSplitOptions.RemoveEmptyEntries);

    private static bool IsListPair(string pair) => pair.Contains('=') && IsList(KeyOf(pair));

    private static bool IsList(string key) => FormOf(key) is { IsList: true };

    private static string KeyOf(string pair) => pair.Split('=', 2)[0];

    [GeneratedRegex(@"[,+](?=\s*(?<key>\w+)=)")]
    private static partial Regex JoinedKey();

    [GeneratedRegex(@"(?<=@[^,+]*)\+")]
    private static partial Regex PlusAfterDomain();
}
