namespace Quorum.Foundation;

/// <summary>
/// A failure that a person can act on, shown without a stack trace. The message says what failed, where and why; <see cref="Remedy"/> says
/// what to do, with the next command.
/// </summary>
internal class StageException(string message, Remedy remedy, Exception? inner = null) : Exception(Few(message), inner)
{
    /// <summary>Problems that are told at once.</summary>
    internal const int LinesShown = 50;

    // Above those shown, so that a message that was cut is not cut again when another one quotes it.
    private const int MostLines = LinesShown + 10;

    /// <summary>What to do, a line for each thing.</summary>
    public Remedy Remedy { get; } = remedy.Count <= MostLines ? remedy : Few(remedy.ToString());

    /// <summary>What the stage had found out when it failed, for the report; null when there is nothing.</summary>
    public object? Evidence { get; set; }

    /// <summary>A slot's machine or volume holds the work up, and nothing speaks against what was being deployed.</summary>
    internal bool IsHeldBySlot { get; init; }

    public override string ToString() =>
        Message + string.Concat(Remedy.Steps.Select(step => $"{Environment.NewLine}  → {step.ToString().TrimEnd()}"));

    /// <summary>All of a short list. Of a long one the first lines, and one that counts the rest.</summary>
    internal static IReadOnlyList<string> Few(IReadOnlyList<string> lines) =>
        lines.Count <= MostLines ? lines : [.. lines.Take(LinesShown), $"and {lines.Count - LinesShown} more"];

    private static string Few(string text) => string.Join('\n', Few(text.Split('\n')));
}

/// <summary>Bad input: every problem at once, one line each.</summary>
internal sealed class InputException(IReadOnlyList<InputProblem> problems)
    : StageException(string.Join(Environment.NewLine, problems.Select(problem => problem.ToString())), WayOutOf(problems))
{
    public IReadOnlyList<InputProblem> Problems { get; } = problems;

    private static Remedy WayOutOf(IReadOnlyList<InputProblem> problems) => problems.All(problem => problem.Instead is not null)
        ? problems.Aggregate(Advice.Rerun, (again, problem) => again.With($"--{InputProblem.Kebab(problem.Parameter)}", problem.Instead))
        : (Remedy)$"correct the input and run again; for a description of each parameter, run {Advice.Help}";
}

/// <param name="Parameter">Name without dashes, e.g. <c>ZoneCount</c>.</param>
/// <param name="Value">The value that was given; <c>(secret)</c> for a secret.</param>
/// <param name="Right">What a correct value looks like, with an example.</param>
internal sealed record InputProblem(string Parameter, string Value, string Right)
{
    /// <summary>Stands for a value that must not be shown.</summary>
    public const string Secret = "(secret)";

    /// <summary>Where the value was given; null when it was not.</summary>
    public InputPlace? Place { get; init; }

    /// <summary>A value that would do, where there is one that the person may have meant.</summary>
    public string? Instead { get; init; }

    /// <summary>The value in the syntax of a profile, where that differs from <see cref="Value"/>.</summary>
    internal string? AsJson { get; init; }

    private string ShownValue => Value.Length == 0 ? "(empty)" : Redaction.Shared.Apply(PrivateText.Masked(Parameter, AsJson ?? Value));

    /// <summary><c>ZoneCount</c> → <c>zone-count</c>, as written on the command line.</summary>
    public static string Kebab(string name) =>
        string.Concat(name.Select((ch, i) => char.IsUpper(ch) && i > 0 ? $"-{char.ToLowerInvariant(ch)}" : $"{char.ToLowerInvariant(ch)}"));

    public override string ToString() => string.Concat(
        $"{Parameter} = {ShownValue}: {Right}{(Place is null ? "" : $" ({Place})")}".Select(Visible));

    // A character that cannot be seen may be the whole problem.
    private static string Visible(char ch) => Words.IsUnprintable(ch) ? Words.CodePoint(ch) : $"{ch}";
}

/// <param name="Name">The command line, an environment variable, or a file's path from the repository root.</param>
/// <param name="Line">Of a file, from 1.</param>
internal sealed record InputPlace(string Name, int? Line = null)
{
    public static InputPlace CommandLine { get; } = new("command line");

    public bool IsFile => Line is not null;

    public override string ToString() => IsFile ? $"{Name}, line {Line}" : Name;
}
