namespace Quorum.Foundation;

/// <summary>The command line that started a run. Formats suggested commands so that they address the same cluster.</summary>
/// <param name="arguments">The words of the command line.</param>
/// <param name="options">The command-line name of each setting, and whether suggested commands repeat it.</param>
internal sealed class Invocation(
    string profile, IReadOnlyList<string> arguments, IReadOnlyList<(string Name, OptionPropagation Propagation)> options)
{
    public const string Script = "./build.sh";

    private const string Profile = "--profile", DefaultProfile = "local";

    /// <summary>
    /// Options whose values add up when Quorum suggests a retry. If the user typed <c>--allow a</c> and must also allow b, Quorum suggests
    /// <c>--allow a+b</c>.
    /// </summary>
    private static readonly string[] AccumulatingOptions = ["--skip-rules", "--allow"];

    private static readonly string[] BooleanWords = ["true", "false", "yes", "no", "on", "off", "1", "0"];

    private static readonly AsyncLocal<Invocation?> Ambient = new();

    /// <summary>The options that need no value. The word after such an option may be a target.</summary>
    public IReadOnlyList<string> Switches { get; init; } = [];

    /// <summary>
    /// The command line of the current run. The build sets it after reading its input, and tests set it for each command that they run. If
    /// it is null, suggested commands do not include the run's options.
    /// </summary>
    public static Invocation? Current
    {
        get => Ambient.Value;
        set => Ambient.Value = value;
    }

    /// <summary>
    /// Identifies the git checkout that is currently deployed. Quorum puts a <c>git switch</c> to that checkout before a deployment command
    /// that it suggests, so that the user does not deploy unrelated changes. Null unless the user's checkout may differ.
    /// </summary>
    public DeployedCheckout? Deployed { get; set; }

    /// <summary>Reads an environment variable of the run.</summary>
    public Func<string, string?> GetVariable { get; set; } = Environment.GetEnvironmentVariable;

    /// <summary>Whether the run is a step of a GitHub job, where nobody can log in or type.</summary>
    public bool IsGitHubJob => GetVariable("GITHUB_ACTIONS") == "true";

    /// <summary>The shell in which the user will paste suggested commands.</summary>
    public ShellSyntax Shell { get; set; } = ShellSyntax.Posix;

    public SuggestedCommands SuggestedCommands { get; } = new();

    public string Format(Advice advice)
    {
        if (advice.Target == Advice.Rerun.Target) return RerunCommand(advice).ToString();

        var command = advice.ToCommand(PropagatedArguments(advice));
        var needsDeployedCommit = advice is { Deploys: true, OfThisCheckout: false } && !TargetsOtherProfile(advice);
        return needsDeployedCommit && Deployed is not null ? Deployed.Format(advice, command) : command.ToString();
    }

    /// <summary>Returns the arguments of this run that must be added to the suggested command.</summary>
    public IEnumerable<string> PropagatedArguments(Advice advice)
    {
        if (!advice.InheritsOptions(OptionPropagation.Connection) || TargetsOtherProfile(advice)) return [];

        var adviceOptions = advice.Options.ToLookup(option => option.Name, option => option.Value);
        var words = options
            .Where(option => advice.InheritsOptions(option.Propagation) && !adviceOptions.Contains(option.Name))
            .SelectMany(option => ArgumentsOf(option.Name));
        if (profile != DefaultProfile && !adviceOptions.Contains(Profile)) words = [Profile, profile, .. words];

        return words;
    }

    /// <summary>
    /// Returns the options on the user's command line that change the cluster's configuration, including <c>--infra-options</c>. A later
    /// run must repeat these options to get the same result.
    /// </summary>
    public IEnumerable<(string Name, string? Value)> ConfigurationOptions(Advice command)
    {
        if (!command.InheritsOptions(OptionPropagation.Configuration)) yield break;

        foreach (var option in options.Where(each => each.Propagation == OptionPropagation.Configuration || each.Name == "--infra-options"))
        {
            var words = ArgumentsOf(option.Name);
            if (words is []) continue;

            yield return (words[0], words.ElementAtOrDefault(1));
            foreach (var restOfValue in words.Skip(2)) yield return (restOfValue, null);
        }
    }

    /// <summary>Normalizes an option name for comparison, so that <c>--dry-run</c> equals <c>DryRun</c>.</summary>
    public static string NormalizeName(string option) => option.Replace("-", "", StringComparison.Ordinal).ToLowerInvariant();

    private bool TargetsOtherProfile(Advice advice) =>
        advice.Options.Any(option => option.Name == Profile && option.Value != profile);

    /// <summary>Returns the option with its value, or nothing when it was not typed.</summary>
    private string[] ArgumentsOf(string option)
    {
        // Append a dummy word, because IndexOfValue would otherwise miss a switch at the end of the line.
        string[] line = [.. arguments, "-"];
        var position = IndexOfValue(line, option);
        if (position == 0) return [];

        var isBareSwitch = Switches.Contains(option) && !BooleanWords.Contains(line[position].ToLowerInvariant());
        if (isBareSwitch) return [option];
        if (position == arguments.Count) return [];

        var restOfValue = line.Skip(position + 1).TakeWhile(IsValueContinuation);
        return [option, line[position], .. restOfValue];
    }

    private ShellCommand RerunCommand(Advice advice)
    {
        var line = arguments.ToList();
        foreach (var (name, value) in advice.Options)
        {
            var position = IndexOfValue(line, name);
            if (position == 0 || value is null) line.AddRange(Advice.Rerun.With(name, value).ToArguments());
            else if (AccumulatingOptions.Contains(name)) line[position] = $"{line[position]}+{value}";
            else line[position] = value;
        }

        return new([Script, .. line]);
    }

    /// <returns>The index of the option's value, or 0 when the option is not there or has no value.</returns>
    private static int IndexOfValue(IReadOnlyList<string> line, string option)
    {
        for (var position = 1; position < line.Count; position++)
        {
            var previousWord = line[position - 1];
            if (previousWord.StartsWith('-') && NormalizeName(previousWord) == NormalizeName(option)) return position;
        }

        return 0;
    }

    /// <summary>
    /// Returns whether a word looks like <c>kmsKey=own</c> or <c>linux/arm64</c>. Such a word belongs to the preceding option.
    /// </summary>
    private static bool IsValueContinuation(string word)
    {
        var end = word.IndexOfAny(['=', '/']);
        return end > 0 && word[..end].All(char.IsAsciiLetterOrDigit);
    }
}
