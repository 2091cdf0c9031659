using System.Collections.Concurrent;
using System.Text.RegularExpressions;

namespace Quorum.LocalCloud.Elasticsearch.Security;

/// <summary>A name in a role: itself, a wildcard, or one of Lucene's regular expressions between slashes.</summary>
internal sealed partial class NamePattern
{
    private const int MostKept = 1000;

    private static readonly ConcurrentDictionary<string, NamePattern> Kept = new(StringComparer.Ordinal);

    private readonly Func<string, bool>? _matches;

    private NamePattern(Func<string, bool>? matches, bool isValid = true)
    {
        _matches = matches;
        IsValid = isValid;
    }

    /// <summary>False for what Elasticsearch refuses to store.</summary>
    public bool IsValid { get; }

    /// <summary>False for an expression with an operator that is not translated. Such a pattern matches nothing.</summary>
    public bool IsModelled => _matches is not null;

    public static NamePattern Of(string text)
    {
        if (Kept.Count >= MostKept) Kept.Clear();
        return Kept.GetOrAdd(text, Read);
    }

    public bool Matches(string name) => _matches?.Invoke(name) ?? false;

    private static NamePattern Read(string text)
    {
        if (text is ['/', .. var expression, '/']) return ReadExpression(expression);
        if (text is ['/', ..]) return new(null, isValid: false);

        // A backslash escapes only in a name that has a wildcard.
        var isWildcard = text.AsSpan().ContainsAny('*', '?');
        return new(name => isWildcard ? Privileges.Matches(text, name) : text == name);
    }

    private static NamePattern ReadExpression(string expression)
    {
        var except = AllBut().Match(expression);
        if (except.Success)
        {
            var wanted = ReadPlain(except.Groups["wanted"].Success ? except.Groups["wanted"].Value : "@");
            var unwanted = ReadPlain(except.Groups["unwanted"].Value);
            return new(wanted.IsModelled && unwanted.IsModelled ? name => wanted.Matches(name) && !unwanted.Matches(name) : null);
        }

        return ReadPlain(expression);
    }

    private static NamePattern ReadPlain(string expression)
    {
        var plain = Plain().Match(expression);
        if (!plain.Success) return new(null);

        var translated = string.Concat(plain.Groups["part"].Captures.Select(part => Translate(part.Value)));
        try
        {
            // Alone first: inside the anchors' group, ")(" would pass for balanced.
            _ = new Regex(translated);
            return new(new Regex($@"\A(?:{translated})\z", RegexOptions.NonBacktracking | RegexOptions.Singleline).IsMatch);
        }
        catch (ArgumentException)
        {
            // Lucene takes some operators in an odd place as letters, but never an open bracket.
            return new(null, isValid: expression.Count('(') <= expression.Count(')'));
        }
        catch (NotSupportedException)
        {
            return new(null);
        }
    }

    private static string Translate(string part) => part switch
    {
        "@" => ".*",
        "^" or "$" => $@"\{part}",
        _ => part,
    };

    /// <summary><c>~(B)</c> or <c>A&amp;~(B)</c>.</summary>
    [GeneratedRegex(@"\A((?<wanted>[^|&~]+)&)?~\((?<unwanted>.*)\)\z")]
    private static partial Regex AllBut();

    /// <summary>The parts that mean the same to Lucene and to .NET, and the three that <see cref="Translate"/> changes.</summary>
    [GeneratedRegex(
        """
        \A(?<part>
            [A-Za-z0-9_.,:@^$|)-] | \((?!\?)      # letters, any letter, groups
          | \\[dw.*+?()|-]                         # escapes
          | \[\^?[A-Za-z0-9_.-]+\]                 # classes
          | ([*+?] | \{\d{1,2}(,\d{0,2})?\})(?![*+?{])   # one repetition at a time
        )*\z
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Plain();
}
