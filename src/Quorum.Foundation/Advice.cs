namespace Quorum.Foundation;

/// <summary>
/// A command that Quorum suggests: a target and its options. The printed command repeats the options that selected this run's cluster, so
/// that a user can copy it unchanged.
/// </summary>
/// <param name="Target">The target's name, or several names separated by spaces.</param>
/// <param name="Argument">A positional argument after the target: a request path or a manual page.</param>
internal sealed record Advice(string Target, string? Argument = null)
{
    /// <summary>
    /// Suggests repeating this run's command. An option added to the suggestion replaces the run's option of the same name.
    /// </summary>
    public static readonly Advice Rerun = new("(again)");

    public static readonly Advice Deploy = new(nameof(Deploy));
    public static readonly Advice DeployNewOption = Deploy with { NeedsTheStack = true };
    public static readonly Advice Plan = new(nameof(Plan));
    public static readonly Advice Status = new(nameof(Status));
    public static readonly Advice Logs = new(nameof(Logs));
    public static readonly Advice Verify = new(nameof(Verify));
    public static readonly Advice Rollback = new(nameof(Rollback));
    public static readonly Advice ProvisionInfra = new(nameof(ProvisionInfra));
    public static readonly Advice RollService = new(nameof(RollService));
    public static readonly Advice RotateSecrets = new(nameof(RotateSecrets));
    public static readonly Advice RenewCertificates = new(nameof(RenewCertificates));
    public static readonly Advice RefreshInstances = new(nameof(RefreshInstances));
    public static readonly Advice StartSlots = new(nameof(StartSlots));
    public static readonly Advice Snapshot = new(nameof(Snapshot));
    public static readonly Advice Help = new("--help", "all");
    public static readonly Advice ListNodes = new("Curl", "/_cat/nodes");
    public static readonly Advice Forget = new Advice("LocalDown").With("--forget");
    public static readonly Advice FirstApplication = new Advice("Application").With("--application-name", "shop");

    /// <summary>The command's options. The value is null for a switch.</summary>
    public IReadOnlyList<(string Name, string? Value)> Options { get; private init; } = [];

    /// <summary>
    /// Whether the suggested command should deploy the user's current checkout. If false, Quorum may tell the user to switch to the
    /// deployed commit first.
    /// </summary>
    public bool OfThisCheckout { get; init; }

    /// <summary>
    /// Whether the suggested command must not skip ProvisionInfra. Set when Quorum tells the user to change an infrastructure option, such
    /// as <c>alarmEmails</c>, and then deploy.
    /// </summary>
    public bool NeedsTheStack { get; private init; }

    /// <summary>Whether the command deploys the checkout's files to the cluster.</summary>
    public bool Deploys => Target.Split(' ').Any(
        target => target is nameof(Deploy) or nameof(ProvisionInfra) or nameof(RollService) or "SmokeTestCluster");

    public static Advice To(string target, string? argument = null) => new(target, argument);

    public static Advice Docs(string? page = null) => new(nameof(Docs), page);

    /// <param name="option">The option as it is typed, e.g. <c>--logs-of</c>.</param>
    public Advice With(string option, object? value = null) =>
        this with { Options = [.. Options, (option, value?.ToString())] };

    /// <summary>
    /// Returns whether to copy a category of options from the user's command line into this suggested command. For example, <c>Status</c>
    /// needs the options that select the cluster, but not those that configure it.
    /// </summary>
    internal bool InheritsOptions(OptionPropagation kind) => Target switch
    {
        nameof(Docs) or "--help" => false,
        nameof(Status) or nameof(Logs) or nameof(Snapshot) or nameof(Rollback) or "Curl" or "Kibana" or "LocalDown" =>
            kind == OptionPropagation.Connection,
        nameof(StartSlots) or "Restart" or "RenewDue" or "History" => kind == OptionPropagation.Connection,
        _ => kind != OptionPropagation.Never,
    };

    public override string ToString()
    {
        if (Invocation.Current is { } run) return run.Format(this);
        if (Target != Rerun.Target) return ToCommand(propagated: []).ToString();

        // Outside a run there is no command line to repeat.
        return string.Join(' ', [Invocation.Script, Target, .. ToArguments().Select(ShellSyntax.Posix.Quote)]);
    }

    /// <param name="propagated">The run's arguments that the command must repeat.</param>
    internal ShellCommand ToCommand(IEnumerable<string> propagated)
    {
        string[] argument = string.IsNullOrEmpty(Argument) ? [] : [Argument];
        return new([Invocation.Script, .. Target.Split(' '), .. argument, .. propagated, .. ToArguments()]);
    }

    /// <summary>Returns the options as the words of a command line.</summary>
    public IEnumerable<string> ToArguments() =>
        Options.SelectMany(option => new[] { option.Name, option.Value }).OfType<string>();
}
