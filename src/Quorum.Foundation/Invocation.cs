namespace Quorum.Foundation;

/// <summary>How a run was started. It writes advice so that the command means the same cluster.</summary>
/// <param name="typed">The words of the command line.</param>
/// <param name="options">Those that the settings have, as they are typed.</param>
internal sealed class Invocation(string profile, IReadOnlyList<string> typed, IReadOnlyList<(string Name, Carry Carry)> options)
{
    public const string Script = "./build.sh";

    private const string Profile = "--profile", DefaultProfile = "local";

    /// <summary>Advice adds to these lists. If it replaced them, the earlier refusal would come back.</summary>
    private static readonly string[] Growing = ["--skip-rules", "--allow"];

    private static readonly string[] Truths = ["true", "false", "yes", "no", "on", "off", "1", "0"];

    /// <summary>The options that need no value, so that a target may follow them.</summary>
    public IReadOnlyList<string> Switches { get; init; } = [];

    /// <summary>The build sets it once, when it has read its input. In any other program it is null, and advice stays bare.</summary>
    public static Invocation? OfThisProcess { get; set; }

    public string Write(Advice advice) => string.Join(' ', advice.Target == Advice.Again.Target
        ? [Script, .. Repeated(advice).Select(Quoted)]
        : (string[])[Script, $"{advice.Target} {advice.Argument}".TrimEnd(), .. Carried(advice), .. advice.Words().Select(Quoted)]);

    /// <summary>The words of this run that the advice needs and does not have itself, ready for a shell.</summary>
    public IEnumerable<string> Carried(Advice advice)
    {
        var own = advice.Options.ToLookup(option => option.Name, option => option.Value);
        // A command that names another profile means another cluster.
        if (!advice.Needs(Carry.Address) || own[Profile].Any(other => other != profile)) return [];
        var words = from option in options
                    where advice.Needs(option.Carry) && !own.Contains(option.Name)
                    from word in AsTyped(option.Name)
                    select word;
        return (profile == DefaultProfile || own.Contains(Profile) ? words : [Profile, profile, .. words]).Select(Quoted);
    }

    /// <summary>The option with its value; empty when it was not typed.</summary>
    private string[] AsTyped(string option)
    {
        // The added word lets a switch be the last one.
        string[] line = [.. typed, "-"];
        return ValueAt(line, option) is not (> 0 and var at) ? []
            : Switches.Contains(option) && !Truths.Contains(line[at].ToLowerInvariant()) ? [option]
            : at == typed.Count ? []
            : [option, line[at], .. line.Skip(at + 1).TakeWhile(IsPairOrPlatform)];
    }

    private List<string> Repeated(Advice advice)
    {
        var line = typed.ToList();
        foreach (var (name, value) in advice.Options)
        {
            var at = ValueAt(line, name);
            if (at == 0 || value is null) line.AddRange(Advice.Again.With(name, value).Words());
            else line[at] = Growing.Contains(name) ? $"{line[at]}+{value}" : value;
        }
        return line;
    }

    /// <returns>0 when the option is not there, or has no value.</returns>
    private static int ValueAt(IReadOnlyList<string> line, string option) => line.SkipLast(1).Index()
        .Where(word => word.Item.StartsWith('-') && Bare(word.Item) == Bare(option))
        .Select(word => word.Index + 1)
        .FirstOrDefault();

    /// <summary>The form in which names are compared: <c>--dry-run</c> is <c>DryRun</c>.</summary>
    public static string Bare(string option) => option.Replace("-", "", StringComparison.Ordinal).ToLowerInvariant();

    /// <summary>Such a word goes on with the value before it: <c>kmsKey=own</c>, <c>linux/arm64</c>.</summary>
    private static bool IsPairOrPlatform(string word) =>
        word.IndexOfAny(['=', '/']) is > 0 and var end && word[..end].All(char.IsAsciiLetterOrDigit);

    private static string Quoted(string word) =>
        word.Length > 0 && word.All(each => char.IsLetterOrDigit(each) || "_./:=+,@%-".Contains(each))
            ? word
            : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
