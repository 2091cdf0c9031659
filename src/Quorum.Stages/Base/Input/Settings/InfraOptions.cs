using System.Text.RegularExpressions;
using Quorum.Foundation;
using Quorum.Infra.Config;

namespace Quorum.Base.Input.Settings;

/// <summary>Parses <c>key=value</c> pairs such as <c>natGateways=one</c>, which set the options that have no dedicated parameter.</summary>
internal static partial class InfraOptions
{
    public const string Parameter = "InfraOptions";

    /// <summary>The key whose value is a script. No pattern can find every secret in a script, so the whole value is hidden.</summary>
    internal const string BootCommands = "bootCommands";

    private static readonly Option[] All =
    [
        .. InfraConfigKeys.All.Where(key => !key.Option.IsSetByPipeline).Select(FromConfigKey),
        new("allow", new(typeof(IReadOnlyList<string>)), "names", SetAllow),
        new("refresh", new(typeof(bool)), "true or false", SetRefresh),
    ];

    internal static IEnumerable<string> Keys => All.Select(option => option.Key).Where(key => Setting.FindByKey(key) is null);

    /// <param name="text">The <c>key=value</c> pairs, separated by semicolons, spaces or commas. May be null or empty. A value can be a
    /// list, such as <c>allow=a+b</c>, <c>allow=a,b</c> or <c>allow=a b</c>.</param>
    internal static QuorumSettings Apply(QuorumSettings settings, string? text, List<InputProblem> problems)
    {
        var infra = settings.Infra with
        {
            MasterInstanceType = settings.InstanceType,
            // The load balancer is off by default on the embedded AWS, because it would add a minute to each step of a roll.
            LoadBalancer = settings.Cloud == CloudKind.Aws,
        };
        settings = settings with { Infra = infra };

        var seen = new HashSet<string>();
        foreach (var pair in Pairs(text))
        {
            if (pair.Split('=', 2) is not [{ Length: > 0 } key, { Length: > 0 } value])
                Refuse(pair, "expected key=value, e.g. natGateways=one");
            else if (!seen.Add(key)) Refuse(pair, $"give {key} only once");
            else if (Setting.FindByKey(key) is { } setting)
                Refuse(key, $"this key does not belong in InfraOptions; use the separate parameter {setting.Parameter}");
            else if (Find(key) is not { } option) Refuse(key, UnknownKeyMessage(key));
            else if (option.Set(settings, value) is { } changed) settings = changed;
            else Refuse(pair, $"expected {option.Expectation}");
        }

        return settings;

        void Refuse(string value, string expectation) => problems.Add(new(Parameter, DisplayValue(value), expectation));
    }

    private static string DisplayValue(string pair) => KeyOf(pair) == BootCommands ? $"{BootCommands}=(not shown)" : pair;

    /// <summary>Returns the known key that is closest to a misspelled name, or null.</summary>
    internal static string? NearestKey(string name) => TypedText.Nearest(name, Keys);

    /// <returns>Null for an unknown key.</returns>
    internal static ValueForm? FormatOf(string key) => Find(key)?.Format;

    /// <summary>Merges several lists of <c>key=value</c> pairs. If two lists set the same key, the later list wins.</summary>
    /// <param name="sources">The lists to merge, for example from a profile and then from the command line.</param>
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

    /// <summary>Splits the text into its pairs. A JSON value is never split, even if it contains separators.</summary>
    internal static string[] Pairs(string? text)
    {
        var alternatingParts = JsonPair().Split(text ?? "");
        return
        [
            .. alternatingParts.SelectMany(
                (piece, position) => int.IsOddInteger(position) ? [piece] : piece.Split(';').SelectMany(PairsOfPart)),
        ];
    }

    internal static bool TakesJson(string key) => InfraConfigKeys.Find(key) is { Option.IsJson: true };

    private static string UnknownKeyMessage(string key) =>
        NearestKey(key) is { } suggestion ? $"is not a known option; did you mean {suggestion}?" : $"expected one of {Words.List(Keys)}";

    private static List<string> PairsOfPart(string part)
    {
        var spaced = SeparatorBeforeKey().Replace(part, SpaceBeforeKnownKey);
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
        FormatOf(separator.Groups["key"].Value) is null ? separator.Value : " ";

    private static Option? Find(string key) => Array.Find(All, option => option.Key == key);

    private static Option FromConfigKey(InfraConfigKey key)
    {
        return new(key.Name, ValueForm.Of(key.Property), key.Right, Set);

        QuorumSettings? Set(QuorumSettings settings, string value) =>
            key.Set(settings.Infra, Normalized(key, value)) is { } infra ? settings with { Infra = infra } : null;
    }

    private static QuorumSettings SetAllow(QuorumSettings settings, string names) =>
        settings with { Provision = settings.Provision with { Allow = TypedText.SplitList(names) } };

    private static QuorumSettings? SetRefresh(QuorumSettings settings, string value) =>
        TypedText.ParseBoolean(value) is { } refresh ? settings with { Provision = settings.Provision with { Refresh = refresh } } : null;

    /// <summary>Converts an option's value to the text format of the stack's configuration.</summary>
    private static string Normalized(InfraConfigKey key, string typed)
    {
        var value = LowerCaseValues.Normalize(key.Name, typed);
        if (key.Property.PropertyType == typeof(bool) && TypedText.ParseBoolean(value) is { } flag) return flag ? "true" : "false";
        if (!IsList(key.Name)) return TypedText.KnownSpelling(value, ValueForm.Of(key.Property).Choices);

        var items = key.Option.SeparatorPattern is { } separatorPattern
            ? Regex.Replace(value, separatorPattern, ",").Split(',', StringSplitOptions.RemoveEmptyEntries)
            : TypedText.SplitList(value);
        return items.Length == 0 ? value : string.Join(',', items);
    }

    private static bool IsListPair(string pair) => pair.Contains('=') && IsList(KeyOf(pair));

    private static bool IsList(string key) => FormatOf(key) is { IsList: true } && !TakesJson(key);

    private static string KeyOf(string pair) => pair.Split('=', 2)[0];

    [GeneratedRegex(@"[,+](?=\s*(?<key>\w+)=)")]
    private static partial Regex SeparatorBeforeKey();

    // The atomic group matches up to the next bracket outside a string. It prevents backtracking in long values.
    // A boot script that is not JSON takes the rest of the text, so that none of its words is shown as a pair of its own.
    [GeneratedRegex("""(?:[,+]\s*)?\b(\w+=[{\[](?>"(?:[^"\\]|\\.)*"|[^"{}\[\]])*[}\]]|bootCommands=(?s:.+))[,+]?""")]
    private static partial Regex JsonPair();

    /// <param name="Set">Applies a value, or returns null if the value is invalid. <paramref name="Expectation"/> describes the valid
    /// values.</param>
    private sealed record Option(string Key, ValueForm Format, string Expectation, Func<QuorumSettings, string, QuorumSettings?> Set);
}
