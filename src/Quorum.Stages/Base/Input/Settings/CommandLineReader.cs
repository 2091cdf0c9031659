using Quorum.Foundation;

namespace Quorum.Base.Input.Settings;

/// <summary>Parses the command line. Every argument is either used or reported as an error.</summary>
internal sealed class CommandLineReader(BuildShape build, IEnumerable<string> arguments, List<InputProblem> problems)
{
    /// <summary>
    /// Parameters whose values may look like target names. For example, <c>--profile test</c> does not mean the Test target.
    /// </summary>
    private static readonly string[] FreeTextParameters = [BuildShape.Profile, "ClusterName", "RepositoryName"];

    private readonly Queue<string> _remaining = new(arguments);
    private readonly List<string> _targets = [];
    private readonly List<GivenValue> _values = [];

    /// <inheritdoc cref="BuildInput.WantsAllHelp"/>
    public bool WantsAllHelp { get; private set; }

    /// <summary>Returns whether the repository has a profile with this name.</summary>
    public Func<string, bool> IsProfile { get; init; } = _ => false;

    /// <inheritdoc cref="BuildInput.GuessedProblems"/>
    public List<InputProblem> GuessedProblems { get; } = [];

    private Guesses Guesses => new(build, _targets, _values, IsProfile);

    private bool IsRequest => _targets.Contains(Guesses.Curl);

    /// <summary>The next command-line argument, or null if that argument is an option.</summary>
    private string? NextNonOption
    {
        get
        {
            if (!_remaining.TryPeek(out var next)) return null;

            var word = TypedText.Trim(next);
            return IsOption(word) ? null : word;
        }
    }

    /// <summary>The positional parameter of the most recent target, if that parameter has no value yet.</summary>
    private BuildParameter? PendingPositional
    {
        get
        {
            if (_targets.Count == 0) return null;

            var assignedParameters = _values.Select(value => value.Parameter);
            return build.Parameters.Except(assignedParameters).FirstOrDefault(parameter => parameter.Follows == _targets[^1]);
        }
    }

    /// <returns>The unvalidated value of each option. Target names such as Deploy are returned as the value of <c>--target</c>.</returns>
    public IReadOnlyList<GivenValue> Read()
    {
        while (_remaining.TryDequeue(out var next)) ReadWord(TypedText.Trim(next));

        StorePositionalTargets();
        return _values;
    }

    // A negative number is a value: -x is an option, and -1 is not.
    private static bool IsOption(string word)
    {
        var startsWithDash = word.Length > 0 && TypedText.IsDash(word[0]);
        var digitFollows = word.Length > 1 && char.IsAsciiDigit(word[1]);
        return startsWithDash && !digitFollows;
    }

    private bool IsTarget(string word) =>
        word.Split('+').All(name => !IsOption(name) && build.FindTarget(name) is not null);

    private bool IsExactTarget(string word) => word.Split('+').All(build.Targets.Contains);

    private void ReadWord(string word)
    {
        if (IsOption(word)) ReadOption(word is "-h" or "-?" ? "--help" : word);
        else if (PendingPositional is { } parameter) _values.Add(new(parameter, [word], InputPlace.CommandLine));
        else ReadTarget(word);
    }

    /// <summary>Stores positional target names as the value of <c>--target</c>, unless that option was also specified.</summary>
    private void StorePositionalTargets()
    {
        var targetOption = _values.Find(value => value.Parameter.Name == BuildShape.Target);
        if (targetOption is not null)
        {
            var extraTarget = _targets.Except(targetOption.Normalized(build).Items).FirstOrDefault();
            if (extraTarget is not null) Refuse(extraTarget, "put all targets after --target, or omit --target");
        }
        else if (_targets.Count > 0)
        {
            _values.Add(new(build.FindParameter(BuildShape.Target)!, _targets, InputPlace.CommandLine));
        }
        else
        {
            RefuseTargetsReadAsValues();
        }
    }

    private void ReadTarget(string word)
    {
        if (!IsTarget(word))
        {
            var followsSecret = _values is [.., { Parameter: { IsSecret: true } or { Name: Guesses.CurlBody } }];

            // The rest of a secret that has a space must not reach the suggested command as another option's value.
            var guess = _values is [.., { Parameter.IsSecret: true }] ? null : Guesses.ForWord(word, NextNonOption);
            Refuse(followsSecret ? InputProblem.Secret : word, build.UnknownTargetMessage(word, guess?.Hint));
            if (guess is not null) ContinueWith(guess);
            return;
        }

        if (_targets.Count > 0 && _values.Count > 0 && !IsExactTarget(word))
        {
            Refuse(
                word, "this could be a second target or the rest of a value. Put targets first, and quote any value that has spaces");
            return;
        }

        _targets.AddRange(word.Split('+').Select(name => build.FindTarget(name)!));
    }

    private void ReadOption(string option)
    {
        var parameter = build.FindParameter(option);
        if (parameter is null)
        {
            var guess = Guesses.ForOption(option, NextNonOption);
            RefuseUnknown(option, guess);
            if (guess is null) SkipValues();
            else ContinueWith(guess);
            return;
        }

        if (parameter.Name == BuildShape.Help && "all".Equals(NextNonOption, StringComparison.OrdinalIgnoreCase))
        {
            _remaining.Dequeue();
            WantsAllHelp = true;
        }

        var words = TakeWords(parameter);
        AddValue(option, parameter, words);
    }

    private void SkipValues()
    {
        while (NextNonOption is { } word && !IsTarget(word)) _remaining.Dequeue();
    }

    /// <summary>
    /// Reads on as if the user had typed what was probably meant, so that the error can show the whole command. The argument that was just
    /// refused remains a problem, so nothing runs.
    /// </summary>
    private void ContinueWith(Guess guess)
    {
        GuessedProblems.Add(problems[^1]);
        if (guess.IncludesNextWord) _remaining.Dequeue();
        if (guess.Target is not null) _targets.Add(guess.Target);

        _values.RemoveAll(value => guess.Values.Any(guessed => guessed.Parameter == value.Parameter));
        _values.AddRange(guess.Values);
    }

    private List<string> TakeWords(BuildParameter parameter)
    {
        var words = new List<string>();
        while (NextNonOption is { } word && AcceptsAsValue(parameter, word, isFirst: words.Count == 0)) words.Add(_remaining.Dequeue());

        if (words.Count == 0 && parameter.Kind == ParameterKind.Switch) words.Add("true");
        return words;
    }

    private void AddValue(string option, BuildParameter parameter, List<string> words)
    {
        if (_values.Exists(value => value.Parameter == parameter))
        {
            Refuse(option, "give it only once");
            return;
        }

        // --skip without a value leaves out all dependencies.
        if (words.Count == 0 && parameter.Name != BuildShape.Skip)
        {
            Refuse(option, $"expected a value after it: {option} VALUE");
            return;
        }

        if (words.Find(HasJoinedArgument) is { } joined)
        {
            const string expectation = "a pasted non-standard space joins two arguments; type the space again";
            problems.Add(parameter.Problem(joined, expectation, InputPlace.CommandLine));
            return;
        }

        _values.Add(new(parameter, words, InputPlace.CommandLine));
    }

    private bool AcceptsAsValue(BuildParameter parameter, string word, bool isFirst) => parameter.Kind switch
    {
        ParameterKind.Switch => isFirst && IsValueOfSwitch(word),
        ParameterKind.Text or ParameterKind.Json => isFirst,
        _ => isFirst || parameter.Name is BuildShape.Target or BuildShape.Skip || ContinuesList(word),
    };

    // The error for a switch shows its value, and curl's --json is followed by a body.
    private bool IsValueOfSwitch(string word) =>
        TypedText.ParseBoolean(word) is not null || (!IsTarget(word) && PendingPositional is null && !IsRequest);

    private bool ContinuesList(string word)
    {
        // After an option that takes a list, target names are case-sensitive. In "Bench --bench-points roll deploy", "deploy" is a list
        // item and must not run the Deploy target.
        if (IsExactTarget(word)) return false;

        return IsTarget(word) || build.FindParameter(word)?.Kind != ParameterKind.Switch;
    }

    /// <summary>
    /// Returns true if the value contains an option or a target after a non-breaking space. Shells do not split arguments at such a space.
    /// </summary>
    private bool HasJoinedArgument(string value)
    {
        char[] pastedSpaces = ['\u00a0', .. value.Where(ch => char.IsWhiteSpace(ch) && !char.IsAscii(ch))];
        var laterWords = TypedText.Trim(value).Split(pastedSpaces).Skip(1);
        return laterWords.Any(word => IsOption(word) || IsExactTarget(word));
    }

    /// <summary>
    /// Rejects a target name that was read as an option's value. For example, if FILE is empty in <c>--since $FILE Plan</c>, Plan would
    /// become the value of <c>--since</c>, and the default target would run instead.
    /// </summary>
    private void RefuseTargetsReadAsValues()
    {
        foreach (var value in _values)
        {
            var parameter = value.Parameter;
            if (parameter.Kind == ParameterKind.Switch || parameter.Name == BuildShape.Skip) continue;

            foreach (var word in value.Items.Select(TypedText.Trim))
            {
                var mayBeTarget = FreeTextParameters.Contains(parameter.Name) ? IsExactTarget(word) : IsTarget(word);
                if (!mayBeTarget) continue;

                var expectation = $"this could be a target or the value of {parameter.Option}. Put the target first";
                problems.Add(parameter.Problem(word, expectation, value.Place));
            }
        }
    }

    private void RefuseUnknown(string option, Guess? guess)
    {
        var parts = option.Split(['=', ':'], 2);
        var name = string.Concat(parts[0].Where(ch => !TypedText.IsDash(ch)));
        var parameter = build.FindParameter(name);

        var isSecret = parameter?.IsSecret ?? SecretVariables.IsSecret(name);
        var holdsSecret = parts is [_, var value] && (isSecret || IsRequest || PrivateText.Masked(parameter?.Name ?? name, value) != value);
        if (holdsSecret)
        {
            option = $"{parts[0]}={InputProblem.Secret}";
            parts[1] = "VALUE";
        }

        if (parameter is null)
        {
            Refuse(option, $"not a parameter of this build; {guess?.Hint ?? build.OptionHint(name)}");
        }
        else if (parts[0].All(char.IsAscii))
        {
            Refuse(option, $"expected a space between name and value: {string.Join(' ', parts)}");
        }
        else
        {
            Refuse(option, $"this has a typographic dash; type plain hyphens: {parameter.Option}");
        }
    }

    private void Refuse(string word, string expectation) =>
        problems.Add(new("Argument", WithoutRequestText(word), expectation) { Place = InputPlace.CommandLine });

    /// <summary>Cuts an argument of <c>Curl</c> where a body, a query or a password may begin.</summary>
    private string WithoutRequestText(string word)
    {
        var start = word.IndexOfAny(['{', '[', '"', '?', ':', '=']);
        return IsRequest && start >= 0 ? $"{word[..start]}…" : word;
    }
}
