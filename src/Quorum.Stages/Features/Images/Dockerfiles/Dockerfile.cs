using System.Text.RegularExpressions;
using Quorum.Features.Images.Config;
using Quorum.Features.Images.Content;

namespace Quorum.Features.Images.Dockerfiles;

/// <summary>One Dockerfile instruction, with its continuation lines joined. Line numbers start at 1.</summary>
internal sealed partial record Instruction(int Line, int LastLine, string Text)
{
    /// <summary>The source paths of a COPY or ADD instruction, relative to the build context. URLs are omitted.</summary>
    public IEnumerable<string> Sources =>
        Paths.SkipLast(1).Where(source => !source.Contains("://", StringComparison.Ordinal));

    /// <summary>The destination of COPY or ADD. It is null for any other instruction.</summary>
    public string? Target => Paths.LastOrDefault();

    /// <summary>The image or stage that FROM or <c>COPY --from</c> names. It is null for any other instruction.</summary>
    public string? Image => NamedImage().Match(Text) is { Success: true } found ? Unquoted(found.Groups["image"].Value) : null;

    /// <summary>The text after the instruction's name.</summary>
    public string Arguments => Text[(Text.IndexOf(' ') + 1)..].TrimStart();

    /// <summary>The variables that ENV or ARG sets, also in the old form <c>ENV name value</c>.</summary>
    public IEnumerable<(string Name, string Value)> Variables
    {
        get
        {
            if (!Is("ENV") && !Is("ARG")) return [];

            var assignments = Assignment().Matches(Arguments);
            return assignments.Select(found => (found.Groups["name"].Value, Unquoted(found.Groups["value"].Value)));
        }
    }

    private IEnumerable<string> Paths
    {
        get
        {
            var pathsText = CopyPattern().Match(Text).Groups["words"].Value;
            var pathPattern = JsonArray().IsMatch(pathsText) ? QuotedPattern() : Word();
            return pathPattern.Matches(pathsText).Select(word => Unquoted(word.Value));
        }
    }

    public bool Is(string name) => Text.StartsWith(name + " ", StringComparison.OrdinalIgnoreCase);

    private static string Unquoted(string word) => word.Trim('"', '\'');

    [GeneratedRegex(@"^(COPY|ADD) +(?!.*(--from=|<<))(--\S+ +)*(?<words>.+)$", RegexOptions.IgnoreCase)]
    private static partial Regex CopyPattern();

    [GeneratedRegex(@"^(FROM +(--\S+ +)*|COPY +(--\S+ +)*--from=)(?<image>\S+)", RegexOptions.IgnoreCase)]
    private static partial Regex NamedImage();

    [GeneratedRegex(@"^(?<name>[\w.-]+) +(?<value>.+)|\G *""?(?<name>[\w.-]+)""?=(?<value>(""(\\.|[^""\\])*""|'[^']*'|\\.|\S)*)")]
    private static partial Regex Assignment();

    [GeneratedRegex(@"^\[ *""")]
    private static partial Regex JsonArray();

    [GeneratedRegex(@"""[^""]*""")]
    private static partial Regex QuotedPattern();

    [GeneratedRegex(@"\S+")]
    private static partial Regex Word();
}

/// <summary>A Dockerfile, parsed by the rules of Docker's classic builder (not BuildKit).</summary>
internal sealed partial class Dockerfile(string text)
{
    public const string PluginTool = "elasticsearch-plugin";

    public List<Instruction> Instructions { get; } = [.. ParseInstructions(text)];

    /// <summary>
    /// The instructions that build the final image: those of the last build stage, preceded by those of the stages it is based on.
    /// </summary>
    public List<Instruction> FinalInstructions => field ??= ReadFinalInstructions();

    /// <summary>The variables set by ENV steps, each with its final value and the line number where that value is set.</summary>
    public List<Setting> Environment => field ??= ReadEnvironment();

    private List<Func<string, bool>> SourceMatchers => field ??= [.. Instructions.SelectMany(each => each.Sources).Select(Matcher)];

    /// <summary>Returns true if a COPY or ADD step may copy the given path of the build context.</summary>
    public bool Copies(string path) => SourceMatchers.Exists(matches => matches(path));

    /// <summary>
    /// Returns a predicate for the paths that a COPY source matches. A variable in the source matches anything, and a malformed pattern
    /// matches nothing.
    /// </summary>
    public static Func<string, bool> Matcher(string source)
    {
        var variableStart = source.IndexOf('$');
        var glob = variableStart < 0 ? source : source[..variableStart] + "**";
        try
        {
            var pattern = DockerIgnore.Pattern(glob);
            return path => pattern?.IsMatch(path) ?? true;
        }
        catch (ArgumentException)
        {
            return _ => false;
        }
    }

    /// <summary>
    /// Returns the base image of the last build stage, after resolving references to earlier stages and expanding build arguments.
    /// </summary>
    public (int Line, string Image) FindBaseImage(IReadOnlyDictionary<string, string> arguments)
    {
        var values = GlobalArguments(arguments);
        var stages = new Dictionary<string, (int, string)>(StringComparer.OrdinalIgnoreCase);
        var baseImage = (1, "");
        foreach (var from in Instructions.Where(each => each.Is("FROM")))
        {
            var words = SplitArguments(from).ToList();
            var image = Expand(words.FirstOrDefault(""), values);
            baseImage = stages.GetValueOrDefault(image, (from.Line, image));
            if (words is [_, _, var name]) stages[name] = baseImage;
        }

        return baseImage;
    }

    /// <summary>Returns a word without its quotes, and with its variables filled in.</summary>
    public static string Expand(string word, Dictionary<string, string> values)
    {
        return Variable().Replace(word.Trim('"', '\''), ValueOf);

        string ValueOf(Match variable)
        {
            var value = values.GetValueOrDefault(variable.Groups["name"].Value);
            return string.IsNullOrEmpty(value) ? variable.Groups["else"].Value : value;
        }
    }

    /// <summary>
    /// Returns the Dockerfile's text with a RUN step that installs the plugins, inserted after the last FROM. Without plugins the text is
    /// unchanged, because even an empty RUN step would need an emulator to build for another CPU architecture.
    /// </summary>
    /// <param name="copySteps">The steps that copy the plugins' files into the image.</param>
    public string WithPluginInstall(IEnumerable<string> plugins, IEnumerable<string> copySteps)
    {
        // Skip plugins that the Dockerfile already installs, because elasticsearch-plugin fails if a plugin is installed twice.
        var installed = Instructions
            .Where(each => each.Is("RUN") && each.Text.Contains(PluginTool, StringComparison.Ordinal))
            .SelectMany(each => each.Text.Split(' ', '"', '\'', ';'));
        var pluginArguments = string.Concat(plugins.Except(installed).Select(plugin => $", \"{plugin}\""));
        if (pluginArguments.Length == 0) return text;

        var step = $"""RUN ["/usr/share/elasticsearch/bin/{PluginTool}", "install", "--batch"{pluginArguments}]""";
        return WithFirstSteps([.. copySteps, step]);
    }

    /// <summary>Returns the Dockerfile's text with the given steps inserted directly after the last FROM.</summary>
    public string WithFirstSteps(IEnumerable<string> steps)
    {
        var lastFrom = Instructions.Last(each => each.Is("FROM"));
        var lines = text.Split('\n').ToList();
        lines.InsertRange(lastFrom.LastLine, steps);
        return string.Join('\n', lines);
    }

    private List<Setting> ReadEnvironment()
    {
        var values = GlobalArguments(new Dictionary<string, string>());
        var environment = new OrderedDictionary<string, Setting>();
        foreach (var step in FinalInstructions)
        {
            foreach (var (name, value) in step.Variables)
            {
                values[name] = Expand(value, values);
                if (step.Is("ENV")) environment[name] = new(step.Line, name, [values[name]], "");
            }
        }

        return [.. environment.Values];
    }

    /// <summary>Returns the values of the ARG instructions at the top, which a FROM can use.</summary>
    private Dictionary<string, string> GlobalArguments(IReadOnlyDictionary<string, string> buildArguments)
    {
        var values = new Dictionary<string, string>();
        foreach (var declaration in Instructions.TakeWhile(each => each.Is("ARG")).SelectMany(SplitArguments))
        {
            var parts = declaration.Split('=', 2);
            var name = parts[0];
            var defaultValue = parts.ElementAtOrDefault(1) ?? "";
            values[name] = buildArguments.GetValueOrDefault(name) ?? Expand(defaultValue, values);
        }

        return values;
    }

    private List<Instruction> ReadFinalInstructions()
    {
        var stages = new Dictionary<string, List<Instruction>>(StringComparer.OrdinalIgnoreCase);
        List<Instruction> stage = [];
        foreach (var instruction in Instructions.SkipWhile(each => !each.Is("FROM")))
        {
            if (instruction.Is("FROM"))
            {
                var words = SplitArguments(instruction).ToList();
                stage = [.. stages.GetValueOrDefault(words.FirstOrDefault(""), [])];
                if (words is [_, _, var name]) stages[name] = stage;
            }

            stage.Add(instruction);
        }

        return stage;
    }

    private static IEnumerable<string> SplitArguments(Instruction instruction) => instruction.Text
        .Split(' ', StringSplitOptions.RemoveEmptyEntries)
        .Skip(1)
        .Where(word => !word.StartsWith('-'));

    // Comments and blank lines between continuation lines are ignored.
    private static IEnumerable<Instruction> ParseInstructions(string text)
    {
        var firstLine = 0;
        var joined = "";
        foreach (var (index, raw) in text.Split('\n').Index())
        {
            var line = raw.Replace('\t', ' ').TrimEnd();
            if (line.Length == 0 || line.TrimStart().StartsWith('#')) continue;

            if (joined.Length == 0) firstLine = index + 1;
            joined += line.TrimEnd('\\');
            if (line.EndsWith('\\')) continue;

            yield return new(firstLine, index + 1, joined.Trim());
            joined = "";
        }
    }

    [GeneratedRegex(@"\$(?<name>\w+)|\$\{(?<name>\w+)(:-(?<else>[^}]*))?\}")]
    private static partial Regex Variable();
}
