using System.Text;

namespace Quorum.Foundation;

/// <summary>The syntax of bash and zsh.</summary>
internal sealed class PosixSyntax : ShellSyntax
{
    public override string Quote(string word)
    {
        // zsh would replace =name with the path of the program of that name.
        if (word is [not '=', ..] && word.All(IsPlain)) return word;
        if (word.Any(Words.IsUnprintable)) return $"$'{string.Concat(word.Select(Escape))}'";

        var escaped = word.Replace("'", @"'\''", StringComparison.Ordinal);
        return $"'{escaped}'";
    }

    protected override string ProgramFor(string program) => program;

    protected override string WithVariables(IReadOnlyList<(string Name, string Value)> variables, string command) =>
        string.Concat(variables.Select(variable => $"{variable.Name}={Quote(variable.Value)} ")) + command;

    private static bool IsPlain(char character) => char.IsLetterOrDigit(character) || "_./:=+,@%-".Contains(character);

    // The bash of macOS knows no \u, and an interactive bash loses track of the quotes after \'. Escaped bytes work everywhere.
    private static string Escape(char character)
    {
        if (!Words.IsUnprintable(character) && character is not ('\'' or '\\')) return $"{character}";

        var bytes = Encoding.UTF8.GetBytes([character]);
        return string.Concat(bytes.Select(each => $@"\x{each:x2}"));
    }
}
