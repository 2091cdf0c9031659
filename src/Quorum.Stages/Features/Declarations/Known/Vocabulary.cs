using System.IO.Enumeration;
using Quorum.Base.Input.Settings;
using Quorum.Features.Images.Config;

namespace Quorum.Features.Declarations.Known;

/// <summary>
/// A set of names that Elasticsearch accepts, such as field types. An unknown name may come from a plugin or a later version, so it is an
/// error only if it looks like a typo of a known name.
/// </summary>
/// <remarks>The simulated nodes of the embedded AWS share the source files in this folder.</remarks>
internal sealed class Vocabulary(params string[] lists)
{
    private const int MaxTypingMistakes = 2;

    public static readonly Vocabulary IndexSettings = new(
    [
        .. KnownSettings.Load("index"),
        "index.lifecycle.name index.lifecycle.rollover_alias index.lifecycle.indexing_complete index.lifecycle.skip",
        "index.frozen index.lifecycle.step.wait_time_threshold index.look_ahead_time index.look_back_time",
        "index.logsdb.* index.xpack.* index.percolator.map_unmapped_fields_as_text index.store.snapshot.*",
        "index.mapping.semantic_text.* index.verified_read_only",
    ]);

    /// <summary>The dynamic cluster and index settings, excluding the settings of x-pack and the modules.</summary>
    public static readonly Vocabulary DynamicSettings = new(KnownSettings.Load("dynamic"));

    private readonly string[] _names = [.. lists.SelectMany(list => list.Split(' '))];

    public bool Contains(string name) => Array.Exists(_names, known => Matches(known, name));

    /// <returns>The known name that was probably meant, or null if the name is known or resembles no known name.</returns>
    public string? Suggest(string name)
    {
        if (Contains(name)) return null;

        var maxDistance = Math.Min(MaxTypingMistakes, name.Length / 2);
        var nearMisses =
            from pattern in _names
            let known = FillWildcard(pattern, name)
            where Math.Abs(known.Length - name.Length) <= MaxTypingMistakes
            let distance = Spelling.Distance(known, name)
            where distance <= maxDistance
            orderby distance
            select known;
        return nearMisses.FirstOrDefault();
    }

    /// <summary>Whether an index could match both patterns.</summary>
    public static bool PatternsOverlap(string a, string b)
    {
        if (!a.Contains('*') || !b.Contains('*')) return Matches(a, b) || Matches(b, a);

        // Wildcards can absorb any text in the middle, so only the patterns' prefixes and suffixes must be compatible.
        var partsOfA = a.Split('*');
        var partsOfB = b.Split('*');
        var beginnings = partsOfA[0].Zip(partsOfB[0]);
        var ends = partsOfA[^1].Reverse().Zip(partsOfB[^1].Reverse());
        return beginnings.Concat(ends).All(pair => pair.First == pair.Second);
    }

    /// <summary>
    /// Builds a "did you mean" suggestion from a wildcard pattern. For example, the pattern <c>logger.*</c> and the misspelled name
    /// <c>loger.root</c> give <c>logger.root</c>.
    /// </summary>
    private static string FillWildcard(string pattern, string name)
    {
        var rest = name.Split('.', pattern.Count('.') + 1)[^1];
        return pattern.Replace("*", rest, StringComparison.Ordinal);
    }

    private static bool Matches(string pattern, string name) =>
        FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false);
}
