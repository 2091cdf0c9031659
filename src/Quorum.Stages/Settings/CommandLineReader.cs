using Quorum.Foundation;

namespace Quorum.Settings;

/// <summary>Gives each word of the command line a meaning, or refuses it. No word is dropped.</summary>
internal sealed class CommandLineReader(BuildShape build, IEnumerable<string> arguments, List<InputProblem> problems)
{
    /// <summary>People choose these values freely, and <c>test</c> is a usual one.</summary>
    private static readonly string[] FreelyNamed = [BuildShape.Profile, "ClusterName", "RepositoryName"];

    private readonly Queue<string> _rest = new(arguments);
    private readonly List<string> _targets = [];
    private readonly List<GivenValue> _values = [];

    /// <inheritdoc cref="BuildInput.WantsAllHelp"/>
    public bool WantsAllHelp { get; private set; }

    /// <summary>The next word, unless it is an option.</summary>
    private string? NextWord => _rest.TryPeek(out var next) && TypedText.Trim(next) is var word && !IsOption(word) ? word : null;

    /// <summary>The parameter whose value the last target still waits for.</summary>
    private BuildParameter? Awaited => _targets is [.., var last]
        ? build.Parameters.Except(_values.Select(value => value.Parameter)).FirstOrDefault(parameter => parameter.Follows == last)
        : null;

    /// <returns>The values as they were written; the targets are that of the parameter <c>Target</c>.</returns>
    public IReadOnlyList<GivenValue> Read()
    {
        while (_rest.TryDequeue(out var next))
        {
            var word = TypedText.Trim(next);
            if (IsOption(word)) ReadOption(word is "-h" or "-?" ? "--help" : word);
            else if (Awaited is { } parameter) _values.Add(new(parameter, [word], InputPlace.CommandLine));
            else ReadTarget(word);
        }

        var named = _values.Find(value => value.Parameter.Name == BuildShape.Target);
        if (named is null && _targets.Count == 0) RefuseSwallowedTargets();
        else if (named is null) _values.Add(new(build.FindParameter(BuildShape.Target)!, _targets, InputPlace.CommandLine));
        else if (_targets.Except(named.Normalized(build).Items).FirstOrDefault() is { } other)
            Refuse(other, "put all targets after --target, or all without it");
        return _values;
    }

    // -1 is a value, -x is not.
    private static bool IsOption(string word) =>
        word is [var first, ..] && TypedText.IsDash(first) && word is not [_, >= '0' and <= '9', ..];

    private bool IsTarget(string word) => word.Split('+').All(name => !IsOption(name) && build.FindTarget(name) is not null);

    private bool IsExactTarget(string word) => word.Split('+').All(build.Targets.Contains);

    private void ReadTarget(string word)
    {
        if (!IsTarget(word))
            Refuse(_values is [.., { Parameter.IsSecret: true }] ? InputProblem.Secret : word, build.NoTarget(word));
        else if (_targets.Count > 0 && _values.Count > 0 && !IsExactTarget(word))
            Refuse(word, "a second target, or the rest of a value? Put targets first, and a value with spaces in quotes");
        else
            _targets.AddRange(word.Split('+').Select(name => build.FindTarget(name)!));
    }

    private void ReadOption(string option)
    {
        if (build.FindParameter(option) is not { } parameter)
        {
            RefuseUnknown(option);
            while (NextWord is { } word && !IsTarget(word)) _rest.Dequeue();
            return;
        }

        if (parameter.Name == BuildShape.Help && "all".Equals(NextWord, StringComparison.OrdinalIgnoreCase))
        {
            _rest.Dequeue();
            WantsAllHelp = true;
        }

        var words = new List<string>();
        while (NextWord is { } word && Takes(parameter, word, first: words.Count == 0)) words.Add(_rest.Dequeue());
        if (words.Count == 0 && parameter.Kind == ParameterKind.Switch) words.Add("true");

        if (_values.Exists(value => value.Parameter == parameter)) Refuse(option, "give it only once");
        // Alone, --skip leaves out all dependencies.
        else if (words.Count == 0 && parameter.Name != BuildShape.Skip) Refuse(option, $"expected a value after it: {option} VALUE");
        else if (words.Find(HidesWord) is { } joined)
            problems.Add(parameter.Problem(joined, "a pasted space joins two arguments; type it again", InputPlace.CommandLine));
        else _values.Add(new(parameter, words, InputPlace.CommandLine));
    }

    private bool Takes(BuildParameter parameter, string word, bool first) => parameter.Kind switch
    {
        ParameterKind.Switch => first && (TypedText.Truth(word) is not null || (!IsTarget(word) && Awaited is null)),
        ParameterKind.Text or ParameterKind.Json => first,
        _ when first || parameter.Name is BuildShape.Target or BuildShape.Skip => true,
        // Only a target as --help spells it ends a list: "Bench --bench-points roll deploy" must not deploy.
        _ => !IsExactTarget(word) && (IsTarget(word) || build.FindParameter(word)?.Kind != ParameterKind.Switch),
    };

    /// <summary>A shell does not split at a non-breaking space, so an option or a target behind one ends up in the value.</summary>
    private bool HidesWord(string value) => TypedText.Trim(value)
        .Split(['\u00a0', .. value.Where(ch => char.IsWhiteSpace(ch) && !char.IsAscii(ch))])
        .Skip(1)
        .Any(word => IsOption(word) || IsExactTarget(word));

    /// <summary><c>--since $FILE Plan</c> with an empty variable must not run the default target.</summary>
    private void RefuseSwallowedTargets() => problems.AddRange(
        from value in _values
        where value.Parameter.Kind != ParameterKind.Switch && value.Parameter.Name != BuildShape.Skip
        from word in value.Items.Select(TypedText.Trim)
        where FreelyNamed.Contains(value.Parameter.Name) ? IsExactTarget(word) : IsTarget(word)
        select value.Parameter.Problem(word, $"a target, or the value of {value.Parameter.Option}? Put the target first", value.Place));

    private void RefuseUnknown(string option)
    {
        var parts = option.Split(['=', ':'], 2);
        var name = string.Concat(parts[0].Where(ch => !TypedText.IsDash(ch)));
        var parameter = build.FindParameter(name);
        if (parts.Length > 1 && (parameter?.IsSecret ?? SecretVariables.IsSecret(name)))
            (option, parts[1]) = ($"{parts[0]}={InputProblem.Secret}", "VALUE");

        if (parameter is null)
        {
            var hint = build.NearestParameter(name) is { } near ? $"did you mean --{InputProblem.Kebab(near)}? " : "";
            Refuse(option, $"no parameter of this build; {hint}{Advice.Help} lists them");
        }
        else if (parts[0].All(char.IsAscii)) Refuse(option, $"expected a space between name and value: {string.Join(' ', parts)}");
        else Refuse(option, $"this has a typographic dash; type plain hyphens: {parameter.Option}");
    }

    private void Refuse(string word, string right) => problems.Add(new("Argument", word, right) { Place = InputPlace.CommandLine });
}
