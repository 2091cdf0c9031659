using System.Text.Json;
using System.Text.RegularExpressions;
using Quorum.Base.Input.Settings;
using Quorum.Base.Input.Text;
using Quorum.Foundation;

namespace Quorum.Features.Bootstrap;

/// <summary>
/// Reads and adds the values of one profile's own file. It edits the text, so that comments and order stay. A key is either a parameter,
/// or an option in InfraOptions.
/// </summary>
internal sealed partial class ProfileFile(string root, string profile)
{
    private string _text = TextFile.ReadAll(Path.Combine(root, ParameterFile.For(profile)));

    public string Name => ParameterFile.For(profile);

    private Match Top => TokensFrom(0).FirstOrDefault() ?? Match.Empty;

    private Match? Options => Member(Top, InfraOptions.Parameter);

    /// <returns>An empty string if the file has no such value.</returns>
    public string ValueOf(string key)
    {
        if (!IsOption(key) || Options is null or { Value: "{" }) return TextOf(Find(key));

        // InfraOptions can also be a text of key=value pairs, or a list of such texts.
        var pairs = (Options.Value == "[" ? Inside(Options) : [Options]).SelectMany(token => InfraOptions.Pairs(TextOf(token)));
        return pairs.FirstOrDefault(pair => pair.StartsWith($"{key}=", StringComparison.Ordinal))?[(key.Length + 1)..] ?? "";
    }

    public int? LineOf(string key) => ValueOf(key) == "" ? null : _text.AsSpan(0, (Find(key) ?? Options!).Index).Count('\n') + 1;

    /// <summary>Sets keys that are missing or empty, and writes the file.</summary>
    public Task SaveAsync(IEnumerable<(string Key, string Value)> values)
    {
        foreach (var (key, value) in values)
        {
            if (IsOption(key)) SetOption(key, value);
            else Set(Top, key, JsonSerializer.Serialize(value, JsonFormats.Readable), outerIndent: "");
        }

        LockFile.WriteText(root, Name, _text);
        return Task.CompletedTask;
    }

    private static bool IsOption(string key) => InfraOptions.FormatOf(key) is not null;

    private static string TextOf(Match? token) => new JsonText(token?.Value ?? "").Root.ToString().Trim();

    private void SetOption(string key, string value)
    {
        if (Options?.Value is null or "null" or "\"\"") Set(Top, InfraOptions.Parameter, "{}", outerIndent: "");

        // A pair goes in front, because a boot script takes the rest of the text.
        var options = Options!;
        var json = InfraOptions.FormatOf(key)!.Type == typeof(bool) ? value : JsonSerializer.Serialize(value, JsonFormats.Readable);
        if (options.Value == "{") Set(options, key, json, IndentAt(options));
        else if (options.Value == "[") _text = _text.Insert(options.Index + 1, $"\"{key}={value}\", ");
        else _text = _text.Insert(options.Index + options.Value.AsSpan().IndexOfAnyExcept('"'), $"{key}={value};");
    }

    /// <summary>Replaces a member's value, or adds the member on a line of its own at the end of the object.</summary>
    private void Set(Match opening, string key, string json, string outerIndent)
    {
        if (Member(opening, key) is { } empty)
        {
            _text = _text[..empty.Index] + json + _text[EndOf(empty)..];
            return;
        }

        List<Match> tokens = [opening, .. Inside(opening)];
        var (first, last, closing) = (tokens[1], tokens[^2], tokens[^1]);
        var hasOwnLines = first != closing && _text.AsSpan(opening.Index..first.Index).Contains('\n');
        var indent = hasOwnLines ? IndentAt(first) : outerIndent + "  ";
        var newLine = _text.Contains("\r\n", StringComparison.Ordinal) ? "\r\n" : "\n";

        var members = _text[EndOf(opening)..EndOf(last)];
        if (!hasOwnLines && first != closing) members = newLine + indent + members.TrimStart();
        var comma = last.Value is "," or "{" ? "" : ",";
        var comments = _text[EndOf(last)..closing.Index].TrimEnd();
        var added = $"{newLine}{indent}\"{key}\": {json}{newLine}{outerIndent}";
        _text = _text[..EndOf(opening)] + members + comma + comments + added + _text[closing.Index..];
    }

    private static int EndOf(Match token) => token.Index + token.Length;

    private string IndentAt(Match token) => string.Concat(_text[(_text.LastIndexOf('\n', token.Index) + 1)..].TakeWhile(char.IsWhiteSpace));

    private Match? Find(string key) => (IsOption(key) ? Options : Top) is { Value: "{" } parent ? Member(parent, key) : null;

    /// <summary>Returns the first token of a member's value.</summary>
    private Match? Member(Match opening, string key) => Inside(opening).SkipWhile(token => !IsKey(token, key)).ElementAtOrDefault(2);

    // A profile may spell a key in any case, and with hyphens.
    private bool IsKey(Match token, string key) =>
        TypedText.Normalize(TextOf(token)) == TypedText.Normalize(key) && TokensFrom(EndOf(token)).FirstOrDefault()?.Value == ":";

    /// <summary>Returns the tokens of an object or a list up to its closing bracket. Of a nested one, only the brackets appear.</summary>
    private IEnumerable<Match> Inside(Match opening)
    {
        var depth = 1;
        foreach (var token in TokensFrom(EndOf(opening)).TakeWhile(_ => depth > 0))
        {
            if (token.Value is "}" or "]") depth--;
            if (depth <= 1) yield return token;
            if (token.Value is "{" or "[") depth++;
        }
    }

    private IEnumerable<Match> TokensFrom(int index) => Token().Matches(_text, index).Where(token => !token.Groups["comment"].Success);

    [GeneratedRegex(
        """"
        """[\s\S]*?""" | "(?>[^"\\\n]|\\.)*" | (?<comment>(//|\#)[^\r\n]* | /\*[\s\S]*?\*/) | [{}\[\]:,] | [\w.+-]+
        """",
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Token();
}
