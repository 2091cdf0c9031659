using System.Collections.Concurrent;
using System.IO.Enumeration;
using System.Text.RegularExpressions;

namespace Quorum.Features.Declarations.Known;

/// <summary>An index or user name pattern in a role: a literal name, a wildcard, or a Lucene regular expression between slashes.</summary>
internal sealed partial class NamePattern(Func<string, bool>? matches, bool isValid = true)
{
    private const int MaxCacheSize = 1000;

    private static readonly ConcurrentDictionary<string, NamePattern> Cache = new(StringComparer.Ordinal);

    /// <summary>False if Elasticsearch would reject a role that contains this pattern.</summary>
    public bool IsValid => isValid;

    /// <summary>
    /// False if the regular expression uses an operator that this class does not support. Such a pattern matches nothing.
    /// </summary>
    public bool IsModelled => matches is not null;

    public static NamePattern Of(string text)
    {
        if (Cache.Count >= MaxCacheSize) Cache.Clear();
        return Cache.GetOrAdd(text, Read);
    }

    public bool Matches(string name) => matches?.Invoke(name) ?? false;

    private static NamePattern Read(string text)
    {
        if (text is ['/', .. var expression, '/']) return ReadExpression(expression);
        if (text is ['/', ..]) return new(null, isValid: false);

        // A backslash is an escape character only in a name that contains a wildcard.
        var isWildcard = text.AsSpan().ContainsAny('*', '?');
        return new(name => isWildcard ? FileSystemName.MatchesSimpleExpression(text, name, ignoreCase: false) : text == name);
    }

    private static NamePattern ReadExpression(string expression)
    {
        var complement = ComplementPattern().Match(expression);
        if (complement.Success)
        {
            var wanted = ParseCommonSyntax(complement.Groups["wanted"].Success ? complement.Groups["wanted"].Value : "@");
            var unwanted = ParseCommonSyntax(complement.Groups["unwanted"].Value);
            return new(wanted.IsModelled && unwanted.IsModelled ? name => wanted.Matches(name) && !unwanted.Matches(name) : null);
        }

        return ParseCommonSyntax(expression);
    }

    private static NamePattern ParseCommonSyntax(string expression)
    {
        var match = CommonSyntaxPattern().Match(expression);
        if (!match.Success) return new(null);

        var translated = string.Concat(match.Groups["part"].Captures.Select(part => Translate(part.Value)));
        try
        {
            // Validate the expression on its own first. Once it is wrapped in a group, unbalanced parentheses such as ")(" would parse.
            _ = new Regex(translated);
            return new(new Regex($@"\A(?:{translated})\z", RegexOptions.NonBacktracking | RegexOptions.Singleline).IsMatch);
        }
        catch (ArgumentException)
        {
            // Lucene treats some misplaced operators as literal characters, but always rejects an unclosed parenthesis.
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

    /// <summary>Matches the Lucene expressions <c>~(B)</c> (anything but B) and <c>A&amp;~(B)</c> (A but not B).</summary>
    [GeneratedRegex(@"\A((?<wanted>[^|&~]+)&)?~\((?<unwanted>.*)\)\z")]
    private static partial Regex ComplementPattern();

    /// <summary>
    /// Matches an expression that uses only syntax common to Lucene and .NET, plus the three characters that <see cref="Translate"/>
    /// converts.
    /// </summary>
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
    private static partial Regex CommonSyntaxPattern();
}
