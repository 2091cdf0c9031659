using System.Collections;
using System.Globalization;
using System.Runtime.CompilerServices;

namespace Quorum.Foundation;

/// <summary>
/// The steps that a user can take to fix a problem, one per line. Write a remedy as an interpolated string, e.g. <c>$"correct the cause,
/// then run {Advice.Deploy}"</c>. Commands in the string are formatted only when the remedy is printed.
/// </summary>
/// <remarks>A remedy is also a list of strings, which is how the JSON files show it.</remarks>
[InterpolatedStringHandler]
internal sealed class Remedy : IReadOnlyList<string>
{
    private readonly List<RemedyStep> _lines = [RemedyStep.Empty];

    /// <summary>The compiler calls this for an interpolated string, and then appends its parts.</summary>
    public Remedy(int literalLength, int formattedCount)
    {
    }

    private Remedy(IEnumerable<RemedyStep> lines) => _lines = [.. lines];

    public static Remedy None { get; } = new([]);

    public IReadOnlyList<RemedyStep> Steps => [.. _lines.Where(line => !line.IsBlank)];

    public int Count => Steps.Count;

    public string this[int index] => Steps[index].Text;

    public static implicit operator Remedy(Advice command) => new([RemedyStep.Empty.Append(command)]);

    public static implicit operator Remedy(string text) => new(text.Split('\n').Select(RemedyStep.Empty.Append));

    /// <summary>Returns the steps of several remedies, one after the other.</summary>
    public static Remedy Join(IEnumerable<Remedy> remedies) => new(remedies.SelectMany(remedy => remedy.Steps));

    public Remedy Then(Remedy next) => Join([this, next]);

    public Remedy Without(Func<RemedyStep, bool> isUnwanted) => new(Steps.Where(step => !isUnwanted(step)));

    /// <summary>Returns whether any command in this remedy has the given option.</summary>
    public bool HasOption(string? option) =>
        _lines.SelectMany(line => line.Parts).Any(part => part.Command?.Options.Any(each => each.Name == option) == true);

    public void AppendLiteral(string text) => AppendFormatted((Remedy)text);

    public void AppendFormatted(Advice command) => _lines[^1] = _lines[^1].Append(command);

    public void AppendFormatted(Remedy other)
    {
        if (other._lines.Count == 0) return;

        _lines[^1] = _lines[^1].Append(other._lines[0]);
        _lines.AddRange(other._lines.Skip(1));
    }

    public void AppendFormatted<T>(T value, string? format = null)
    {
        var text = value is IFormattable formattable
            ? formattable.ToString(format, CultureInfo.CurrentCulture)
            : value?.ToString();
        AppendLiteral(text ?? "");
    }

    public IEnumerator<string> GetEnumerator() => Steps.Select(step => step.Text).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    public override string ToString() => string.Join('\n', _lines);
}

/// <summary>One line of a remedy, made of text and commands.</summary>
internal sealed class RemedyStep(IReadOnlyList<RemedyPart> parts)
{
    public static RemedyStep Empty { get; } = new([]);

    public IReadOnlyList<RemedyPart> Parts => parts;

    public string Text => ToString().Trim();

    public bool IsBlank => parts.All(part => part.Command is null && string.IsNullOrWhiteSpace(part.Words));

    public RemedyStep Append(string text) =>
        text.Length == 0 ? this : new([.. parts, new(text, Command: null)]);

    public RemedyStep Append(Advice command) => new([.. parts, new("", command)]);

    public RemedyStep Append(RemedyStep rest) => new([.. parts, .. rest.Parts]);

    public override string ToString() => string.Concat(parts);
}

/// <summary>A part of a remedy step: either text, or a command that a user can copy.</summary>
internal sealed record RemedyPart(string Words, Advice? Command)
{
    public override string ToString() => Command?.ToString() ?? Words;
}
