namespace Quorum.Foundation;

/// <summary>
/// A command that Quorum suggests: a target and its options. As text, it has what this run was given to find its cluster, so that a person
/// can copy it as it is.
/// </summary>
/// <param name="Target">Several are separated by spaces.</param>
/// <param name="Argument">What follows the target without an option's name: a path or a page.</param>
internal sealed record Advice(string Target, string? Argument = null)
{
    /// <summary>The command that this run was started with. Options that are added take the place of the same ones in it.</summary>
    public static readonly Advice Again = new("(again)");

    public static readonly Advice Deploy = new(nameof(Deploy)), Plan = new(nameof(Plan)), Status = new(nameof(Status));
    public static readonly Advice Logs = new(nameof(Logs)), Verify = new(nameof(Verify)), Rollback = new(nameof(Rollback));
    public static readonly Advice ProvisionInfra = new(nameof(ProvisionInfra)), RollService = new(nameof(RollService));
    public static readonly Advice RotateSecrets = new(nameof(RotateSecrets)), RefreshInstances = new(nameof(RefreshInstances));
    public static readonly Advice Snapshot = new(nameof(Snapshot)), Help = new("--help", "all");
    public static readonly Advice ListNodes = new("Curl", "/_cat/nodes"), Forget = new Advice("LocalDown").With("--forget");

    /// <summary>A switch has no value.</summary>
    public IReadOnlyList<(string Name, string? Value)> Options { get; private init; } = [];

    public static Advice To(string target, string? argument = null) => new(target, argument);

    public static Advice Docs(string? page = null) => new(nameof(Docs), page);

    /// <param name="option">As it is typed, e.g. <c>--logs-of</c>.</param>
    public Advice With(string option, object? value = null) => this with { Options = [.. Options, (option, value?.ToString())] };

    /// <summary>Whether it needs the options of this kind that the run was given.</summary>
    public bool Needs(Carry kind) => Target switch
    {
        nameof(Docs) or "--help" => false,
        nameof(Status) or nameof(Logs) or nameof(Snapshot) or nameof(Rollback) or "Curl" or "Kibana" or "LocalDown" =>
            kind == Carry.Address,
        _ => kind != Carry.Never,
    };

    public override string ToString() => Invocation.OfThisProcess?.Write(this)
        ?? string.Join(' ', new[] { Invocation.Script, Target, Argument }.Concat(Words()).OfType<string>());

    /// <summary>The options as the words of a command line.</summary>
    public IEnumerable<string> Words() => Options.SelectMany(option => new[] { option.Name, option.Value }).OfType<string>();
}
