using System.Text.RegularExpressions;
using Quorum.Foundation;

namespace Quorum.Base.Input.Text;

/// <summary>Collects the errors and warnings found in a folder's configuration files, to report them all at once.</summary>
internal sealed partial class Findings(string folder = "images/elasticsearch")
{
    private readonly List<string> _refusals = [];
    private readonly List<string> _warnings = [];

    public IReadOnlyList<string> Warnings => StageException.Few(_warnings);

    /// <summary>The warnings that prevent a new image from being built. An image that the registry has may still be deployed.</summary>
    public List<string> NewImageRefusals { get; } = [];

    /// <param name="line">The line number, counted from 1. Null means the whole file.</param>
    public void Refuse(string file, int? line, string problem, Remedy remedy) =>
        _refusals.Add(Text(file, line, problem, remedy));

    /// <param name="finding">A complete text with the file, the line, the problem and the remedy.</param>
    public void Refuse(string finding) => _refusals.Add($"{folder}/{finding}");

    /// <param name="problem">A problem whose text has the folder, the file, the line and the remedy.</param>
    public void Refuse(Problem problem) => _refusals.Add($"{problem}");

    public void Warn(string file, int? line, string problem, Remedy remedy) =>
        _warnings.Add(Text(file, line, problem, remedy));

    public void RefuseInNewImage(string file, int line, string problem, Remedy remedy)
    {
        Warn(file, line, problem, remedy);
        NewImageRefusals.Add(_warnings[^1]);
    }

    /// <exception cref="StageException">There is at least one error. The message also lists the warnings, so that the user can fix
    /// everything at once.</exception>
    public void ThrowIfErrors()
    {
        if (_refusals.Count == 0) return;

        var warnings = _warnings.Select(warning => $"warning: {warning}");
        var message = string.Join(Environment.NewLine, _refusals.Concat(warnings));
        throw new StageException(
            message, $"correct the files named above, then {Advice.Rerun}; nothing was built or stopped");
    }

    public string Place(string file, int? line) => Words.OneLine(line is null ? $"{folder}/{file}" : $"{folder}/{file} line {line}");

    private string Text(string file, int? line, string problem, Remedy remedy)
    {
        var text = $"{Place(file, line)}: {problem} → {remedy}";
        return InvisibleCharacter().Replace(text, found => Words.CodePoint(found.Value[0]));
    }

    [GeneratedRegex(@"[\p{C}\p{Z}-[ ]]")]
    private static partial Regex InvisibleCharacter();
}
