namespace Quorum.Foundation;

/// <summary>The parsed input that started a run. Formats suggested commands so that they address the same cluster.</summary>
/// <param name="targets">The targets, each followed by its positional argument if it has one.</param>
/// <param name="options">The options of the command line, and the settings that environment variables have changed.</param>
internal sealed class Invocation(string profile, IReadOnlyList<string> targets, IReadOnlyList<RunOption> options)
{
    public const string Script = "./build.sh";

    private const string Profile = "--profile", DefaultProfile = "local";

    /// <summary>
    /// Options whose values add up when Quorum suggests a retry. If the user typed <c>--allow a</c> and must also allow b, Quorum suggests
    /// <c>--allow a+b</c>.
    /// </summary>
    private static readonly string[] AccumulatingOptions = ["--skip-rules", "--allow"];

    private static readonly AsyncLocal<Invocation?> Ambient = new();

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

    /// <summary>The source of <see cref="RunEnvironment"/>. Tests replace it, because their runs share one process.</summary>
    public Func<string, string?> GetVariable { get; set; } = RunEnvironment.GetFromProcess;

    /// <summary>Whether the run is a step of a GitHub job, where nobody can log in or type.</summary>
    public bool IsGitHubJob => GetVariable("GITHUB_ACTIONS") == "true";

    /// <summary>The shell in which the user will paste suggested commands.</summary>
    public ShellSyntax Shell { get; set; } = ShellSyntax.Posix;

    /// <summary>The cluster's AWS region, for suggested commands of the AWS CLI.</summary>
    public string? Region { get; init; }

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
        var inherited = options.Where(option => advice.InheritsOptions(option.Propagation) && !adviceOptions.Contains(option.Name));
        var words = RunOption.ToArguments(inherited);
        if (profile != DefaultProfile && !adviceOptions.Contains(Profile)) words = [Profile, profile, .. words];

        return words;
    }

    /// <summary>
    /// Returns the options and variables that change the cluster's configuration, including <c>--infra-options</c>. A later run must
    /// repeat them to get the same result.
    /// </summary>
    public IEnumerable<RunOption> OptionsToRepeat(Advice command) =>
        command.InheritsOptions(OptionPropagation.Configuration) ? options.Where(ChangesConfiguration) : [];

    /// <summary>Returns those of <see cref="OptionsToRepeat"/> that are on the command line.</summary>
    public IEnumerable<RunOption> ConfigurationOptions(Advice command) => OptionsToRepeat(command).Where(option => !option.IsFromVariable);

    private static bool ChangesConfiguration(RunOption option) =>
        option is { Propagation: OptionPropagation.Configuration }
            or { Propagation: OptionPropagation.Connection, Name: "--infra-options" };

    private bool TargetsOtherProfile(Advice advice) =>
        advice.Options.Any(option => option.Name == Profile && option.Value != profile);

    private ShellCommand RerunCommand(Advice advice)
    {
        var line = RunOption.Join(options).ToList();
        foreach (var (name, value) in advice.Options)
        {
            var position = line.FindIndex(option => option.Name == name);
            var advised = new RunOption(name, value is null ? [] : [value]);
            if (position < 0) line.Add(advised);
            else if (AccumulatingOptions.Contains(name) && !$"{value}+".StartsWith($"{line[position].Value}+", StringComparison.Ordinal))
                line[position] = new(name, [$"{line[position].Value}+{value}"]);
            else line[position] = advised;
        }

        return new([Script, .. targets, .. RunOption.ToArguments(line)]);
    }
}
