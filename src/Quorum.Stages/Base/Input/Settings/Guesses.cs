using Quorum.Foundation;

namespace Quorum.Base.Input.Settings;

/// <summary>What the user probably meant by an argument that is refused.</summary>
/// <param name="Hint">The end of the error message. It never has a value, because a value may be a document or a password.</param>
internal sealed record Guess(string Hint, params GivenValue[] Values)
{
    public string? Target { get; init; }

    /// <summary>Whether the guess also explains the next argument, such as the PUT of <c>-X PUT</c>.</summary>
    public bool IncludesNextWord { get; init; }
}

/// <summary>
/// Recognises what users of curl, kubectl, Terraform and the AWS CLI type out of habit. A guess only improves the error, and the command is
/// still refused. No word of another tool leads to a command that deletes something or skips a confirmation.
/// </summary>
/// <param name="targets">The targets that have been read so far.</param>
/// <param name="values">The options that have been read so far.</param>
/// <param name="isProfile">Returns whether the repository has a profile with this name.</param>
internal sealed class Guesses(
    BuildShape build, IReadOnlyList<string> targets, IReadOnlyList<GivenValue> values, Func<string, bool> isProfile)
{
    public const string Curl = "Curl", CurlPath = "CurlPath", CurlBody = "CurlBody";

    private const string CurlMethod = "CurlMethod";

    private static readonly string[] WriteMethods = ["PUT", "POST", "DELETE"];

    /// <summary>The commands of other tools. A longer phrase comes before its first word.</summary>
    private static readonly (string Target, string[] Phrases)[] ForeignCommands =
    [
        ("Deploy", ["apply", "up"]),
        ("Plan", ["diff", "preview", "validate"]),
        ("Status", ["get pods", "get nodes", "describe nodes", "rollout status", "describe", "ps"]),
        ("Rollback", ["rollout undo", "undo"]),
        ("Restart", ["rollout restart"]),
        ("History", ["rollout history"]),
        ("Connect", ["port-forward"]),
        ("Snapshot", ["backup"]),
    ];

    /// <summary>The parameter whose value users type directly after a target, as in <c>Logs es-a1</c>.</summary>
    private static readonly Dictionary<string, string> MainParameters = new()
    {
        ["Logs"] = "LogsOf",
        ["New"] = "NewFolder",
        ["Restart"] = "SlotToRestart",
        ["RefreshInstances"] = "SlotToRefresh",
        ["RestoreData"] = "RestoreIndices",
        ["Application"] = "ApplicationName",
        ["Reader"] = "ReaderName",
        ["Shipper"] = "ShipperName",
        ["Monitoring"] = "MonitoringName",
    };

    private string? Target => targets.Count == 0 ? null : targets[^1];

    /// <summary>Guesses the meaning of a word that is neither a target nor the value of an option.</summary>
    public Guess? ForWord(string word, string? next)
    {
        if (build.FindParameter(word) is { Kind: ParameterKind.Switch } parameter) return Option(parameter.Name, "true");
        if (ForAssignment(word, next) is { } assignment) return assignment;
        if (Target is null) return ForCommand(word, next);
        if (isProfile(word)) return ValueOf(BuildShape.Profile, word);
        if (Target == Curl) return ForRequest(word);

        var isMisspeltTarget = TypedText.Nearest(word, build.Targets) is not null;
        return !isMisspeltTarget && MainParameters.TryGetValue(Target, out var name) ? ValueOf(name, word) : null;
    }

    /// <summary>Guesses the meaning of an option that the build does not have.</summary>
    /// <param name="next">The next argument, or null if it is an option.</param>
    public Guess? ForOption(string option, string? next)
    {
        string[] parts = option is ['-', 'X', _, ..] ? [option[..2], option[2..]] : option.Split(['=', ':'], 2);
        var (name, attached) = (parts[0], parts.ElementAtOrDefault(1));
        if (build.FindParameter(name) is { } known) return Option(known.Name, attached);
        if (attached is null && ForSwitch(name) is { } guess) return guess;
        if (ForOptionWithValue(name, attached ?? next) is not { } withValue) return null;

        return withValue with { IncludesNextWord = attached is null };
    }

    /// <summary>Recognises an option without its dashes, as in <c>slots-per-zone=3</c>.</summary>
    private Guess? ForAssignment(string word, string? next) => word.Split('=', 2) switch
    {
        [var name, var value] when build.FindParameter(name) is not null => Option(name, value),
        [var key, _] when InfraOptions.FormatOf(key) is not null => ValueOf(InfraOptions.Parameter, word),
        [_] when word.Contains('-') && Option(word, next) is { } guess => guess with { IncludesNextWord = true },
        _ => null,
    };

    private Guess? ForCommand(string word, string? next)
    {
        var matches =
            from command in ForeignCommands
            from phrase in command.Phrases
            where (phrase == word || phrase == $"{word} {next}") && build.Targets.Contains(command.Target)
            select new Guess($"did you mean {command.Target}?") { Target = command.Target, IncludesNextWord = phrase != word };
        return matches.FirstOrDefault();
    }

    private Guess? ForRequest(string word)
    {
        if (word is ['{' or '@', ..]) return ValueOf(CurlBody, word);

        // In "Curl PUT /books", the method was read as the path.
        var path = values.FirstOrDefault(value => value.Parameter.Name == CurlPath);
        if (path is null || !WriteMethods.Append("GET").Contains(path.Text) || Method(path.Text) is not { } method) return null;

        return method with { Values = [.. method.Values, path with { Items = [word] }] };
    }

    private Guess? ForSwitch(string name) => (Target, name) switch
    {
        (Curl, "-s" or "-sS" or "--silent" or "-k" or "--insecure") => new("Curl does not need it"),
        ("Status", "-w") => Option("Watch", "true"),
        (_, "--verbose" or "--debug") => Option("Verbosity", "verbose"),
        _ => FindWithTargetPrefix(name) is { Kind: ParameterKind.Switch } parameter ? Option(parameter.Name, "true") : null,
    };

    private Guess? ForOptionWithValue(string name, string? value) => (Target, name, value) switch
    {
        (_, _, null) => null,
        (Curl, "-X" or "--request" or "--method", _) => Method(value),
        (Curl, "-d" or "--data" or "--data-binary" or "--data-raw", _) => Option(CurlBody, value),
        (Curl, "-u" or "--user", _) => Option("CurlAs", value.Split(':')[0]),
        (Curl, "-H" or "--header", _) when value.StartsWith("Content-Type:", StringComparison.OrdinalIgnoreCase) =>
            new("Curl always sends JSON"),
        ("Status", "-o" or "--output", "json") => Option("Json", "true"),
        (_, "--region", _) => Option("DeployRegion", value),
        (_, "-n" or "--namespace" or "--context" or "--env", _) when isProfile(value) => Option(BuildShape.Profile, value),
        _ => Option(FindWithTargetPrefix(name)?.Name, value),
    };

    /// <summary>Finds <c>--snapshot-list</c> for <c>Snapshot --list</c>.</summary>
    private BuildParameter? FindWithTargetPrefix(string name) => Target is null ? null : build.FindParameter(Target + name);

    private Guess? Method(string method)
    {
        var guess = Option(CurlMethod, method);
        if (guess is null || !WriteMethods.Contains(method.ToUpperInvariant())) return guess;

        return guess with { Hint = $"{guess.Hint} A write also needs --curl-as and --confirm" };
    }

    private Guess? ValueOf(string name, string word) =>
        Option(name, word) is { } guess ? guess with { Hint = $"put {guess.Values[0].Parameter.Option} before it" } : null;

    /// <returns>Null if there is no value, if the build has no such parameter, or if the parameter already has a value.</returns>
    private Guess? Option(string? name, string? text)
    {
        if (name is null || string.IsNullOrEmpty(text) || build.FindParameter(name) is not { } parameter) return null;
        if (values.Any(value => value.Parameter == parameter)) return null;

        return new($"did you mean {parameter.Option}?", new GivenValue(parameter, [text], InputPlace.CommandLine));
    }
}
