using System.Text.RegularExpressions;
using Quorum.Base.Input.Text;
using Quorum.Foundation;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Quorum.Features.Images.Config;

/// <param name="Name">The full dotted name, even if the file uses nested keys.</param>
/// <param name="Values">The single value, or the items of a list.</param>
/// <param name="Yaml">The name and the value as one line of YAML.</param>
internal sealed record Setting(int Line, string Name, IReadOnlyList<string> Values, string Yaml)
{
    private const StringSplitOptions SplitOptions = StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries;

    /// <summary>The values split at commas, because Elasticsearch also reads <c>a, b</c> as a list.</summary>
    public IReadOnlyList<string> Items => [.. Values.SelectMany(value => value.Split(',', SplitOptions))];
}

/// <summary>
/// Parses <c>elasticsearch.yml</c> as Elasticsearch does: a single document in which each setting has a value or a list of values. Also
/// parses <c>kibana.yml</c>, through <see cref="PlainYaml"/>.
/// </summary>
internal sealed partial class SettingsFile(string path, IParser parser, Findings findings)
{
    public const string Path = "config/elasticsearch.yml";

    private const int MaxDepth = 32;
    private const int MaxNameLength = 256;
    private const int MaxSettings = 1000;

    // Elasticsearch 8.x fills in ${NAME} before it parses the file, so those braces are not YAML syntax.
    // Two private-use characters take their place while the file is parsed here.
    private const char MaskedOpenBrace = '\uE000';
    private const char MaskedCloseBrace = '\uE001';

    private readonly OrderedDictionary<string, Setting> _settings = [];

    private int Line => (int)(parser.Current?.Start.Line ?? 1);

    /// <returns>The settings that could be read.</returns>
    public static IReadOnlyList<Setting> Read(TextFile file, Findings findings, ImageKind? kind = null)
    {
        if (RefuseUnprintable(file, findings)) return [];

        var masked = file with { Text = Placeholder().Replace(file.Text, $"$${MaskedOpenBrace}$1{MaskedCloseBrace}") };
        var parser = kind == ImageKind.Kibana ? PlainYaml.Open(masked, findings) : YamlSyntax.Open(masked, findings);
        if (parser is null) return [];

        var reader = new SettingsFile(file.Path, parser, findings);
        try
        {
            reader.ReadDocument();
        }
        catch (YamlException)
        {
            findings.Refuse(file.Path, reader.Line, "expected the name of a setting on this line", YamlSyntax.SyntaxHint);
        }

        if (reader._settings.Count > MaxSettings)
        {
            var problem = $"the file has more than {MaxSettings} settings";
            findings.Refuse(file.Path, null, problem, "check that it is the file you meant");
            return [];
        }

        return [.. reader._settings.Values];
    }

    /// <summary>
    /// Returns the settings file for the image, with one setting per line. The original's comment lines are kept in place.
    /// </summary>
    public static string Write(TextFile original, IEnumerable<Setting> settings)
    {
        var comments = original.Lines
            .Select(line => (line.Number, Text: line.Text.TrimStart()))
            .Where(line => line.Text.StartsWith('#'));
        var settingLines = settings.Select(setting => (Number: setting.Line, Text: setting.Yaml));

        var lines = comments.Concat(settingLines).OrderBy(line => line.Number);
        return string.Concat(lines.Select(line => line.Text + "\n"));
    }

    /// <summary>Matches a <c>${NAME}</c> that has no default value.</summary>
    [GeneratedRegex(@"\$\{([\w.]+)\}")]
    public static partial Regex Placeholder();

    /// <returns>True when a line was refused.</returns>
    private static bool RefuseUnprintable(TextFile file, Findings findings)
    {
        var unprintable = file.Lines.Where(line => UnprintableCharacter().IsMatch(line.Text)).ToList();
        foreach (var (line, text) in unprintable)
            findings.Refuse(file.Path, line, $"{UnprintableCharacter().Match(text)} is not a printable character", "delete it");

        return unprintable.Count > 0;
    }

    private void ReadDocument()
    {
        parser.Consume<StreamStart>();
        if (!parser.TryConsume<DocumentStart>(out _)) return;

        if (parser.Accept<MappingStart>(out _)) ReadMapping(prefix: "", depth: 1);
        else if (parser.Current is Scalar { Value: "" }) parser.MoveNext();
        else Skip("this is not a setting", YamlSyntax.SyntaxHint);
        parser.Consume<DocumentEnd>();

        if (parser.Accept<DocumentStart>(out _))
        {
            const string problem = "a second document begins here, and the file can have only one";
            findings.Refuse(path, Line, problem, "delete the --- line");
        }
    }

    private void ReadMapping(string prefix, int depth)
    {
        parser.Consume<MappingStart>();
        while (!parser.TryConsume<MappingEnd>(out _))
        {
            var line = Line;
            var name = prefix + Text(parser.Consume<Scalar>());
            if (depth > MaxDepth || name.Length > MaxNameLength)
            {
                var problem = $"a name is longer than {MaxNameLength} characters or nested more than {MaxDepth} deep";
                Skip(problem, "correct the name", line);
            }
            else if (InvisibleCharacter().IsMatch(name))
            {
                Skip($"{name} has an invisible character", "type the line again", line);
            }
            else if (parser.Accept<MappingStart>(out _))
            {
                ReadMapping(name + ".", depth + 1);
            }
            else
            {
                var setting = ReadValue(name, line);
                if (setting is not null) Add(setting);
            }
        }
    }

    // Elasticsearch accepts a setting that is written once as a.b and once as b nested under a, but silently drops the earlier value.
    private void Add(Setting setting)
    {
        if (_settings.Remove(setting.Name, out var earlier))
            findings.Refuse(path, setting.Line, $"{setting.Name} is also set on line {earlier.Line}", "delete one of them");

        _settings.Add(setting.Name, setting);
    }

    private Setting? ReadValue(string name, int line)
    {
        if (parser.TryConsume<SequenceStart>(out var list)) return ReadList(name, line, list.Style);

        var value = ReadScalar(name, line);
        if (value is null) return null;

        return new(line, name, [Text(value)], $"{YamlKey(name)}: {Yaml(value)}");
    }

    private Setting? ReadList(string name, int line, SequenceStyle style)
    {
        var items = new List<Scalar>();
        var isComplete = true;
        while (!parser.TryConsume<SequenceEnd>(out _))
        {
            var item = ReadScalar(name, Line);
            if (item is null) isComplete = false;
            else items.Add(item);
        }

        if (!isComplete) return null;

        var itemsText = string.Join(", ", items.Select(item => YamlItem(item, style)));
        return new(line, name, [.. items.Select(Text)], $"{YamlKey(name)}: [{itemsText}]");
    }

    private Scalar? ReadScalar(string name, int line)
    {
        if (parser.Current is Scalar { Style: ScalarStyle.Plain, Value: "" or "~" or "null" or "Null" or "NULL" })
        {
            Skip($"{name} has no value", "set a value, or delete the setting", line);
            return null;
        }

        if (parser.Current is AnchorAlias)
        {
            Skip($"{name} uses a YAML alias, which Elasticsearch does not expand", "replace the alias with its value");
            return null;
        }

        if (parser.TryConsume<Scalar>(out var scalar)) return scalar;

        Skip($"the list {name} can hold only plain values, but an item is a map or a list", "if that item is text, put it in quotes");
        return null;
    }

    private void Skip(string problem, Remedy remedy, int? line = null)
    {
        findings.Refuse(path, line ?? Line, problem, remedy);
        parser.SkipThisAndNestedEvents();
    }

    private static string Text(Scalar scalar) => scalar.Value.Replace(MaskedOpenBrace, '{').Replace(MaskedCloseBrace, '}');

    private static string YamlKey(string name) => PlainName().IsMatch(name) ? name : Quote(name);

    // Lists are always written as [a, b]. In that style, some characters need quotes that they do not need in a block list.
    private static string YamlItem(Scalar item, SequenceStyle style)
    {
        var text = Text(item);
        var needsQuotes = style == SequenceStyle.Block && text.AsSpan().ContainsAny(",[]{}?:");
        return needsQuotes ? Quote(text) : Yaml(item);
    }

    // An unquoted value stays unquoted if possible, because quotes can change its meaning: yes is a Boolean, but "yes" is a string.
    private static string Yaml(Scalar scalar)
    {
        var isPlain = scalar is { Style: ScalarStyle.Plain, Tag.IsEmpty: true } && !TextNeedingQuotes().IsMatch(scalar.Value);
        return isPlain ? Text(scalar) : Quote(Text(scalar));
    }

    private static string Quote(string text) => $"\"{EscapedPattern().Replace(text, Escape)}\"";

    private static string Escape(Match character) =>
        character.Value is "\"" or "\\" ? $"\\{character}" : $"\\u{(int)character.Value[0]:X4}";

    [GeneratedRegex(@"[\p{Cc}\u2028\u2029\uE000\uE001\uFFFE\uFFFF-[\t]]")]
    private static partial Regex UnprintableCharacter();

    [GeneratedRegex(@"[\p{Cf}\p{Z}-[ ]]")]
    private static partial Regex InvisibleCharacter();

    [GeneratedRegex(@"^\w[\w.-]*\z")]
    private static partial Regex PlainName();

    [GeneratedRegex(@"[\n\t?]|^[:%@`|>#]|^-( |\z)|:\z")]
    private static partial Regex TextNeedingQuotes();

    [GeneratedRegex(@"[""\\\p{Cc}\u2028\u2029\uFFFE\uFFFF]")]
    private static partial Regex EscapedPattern();
}
