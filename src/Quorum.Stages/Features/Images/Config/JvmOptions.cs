using System.Globalization;
using System.Text.RegularExpressions;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Input.Text;
using Quorum.Foundation;

namespace Quorum.Features.Images.Config;

/// <summary>Parses JVM options as Elasticsearch's launcher does: each line is one argument, and the last heap size takes effect.</summary>
internal sealed partial class JvmOptions(Findings findings)
{
    private const int MinHeapBytes = 1 << 20;
    private const string BootstrapFailure = "which fails a bootstrap check, so nodes would not start";

    /// <summary>The environment variables that contain JVM options, in the order in which the JVM receives them.</summary>
    private static readonly string[] OptionVariableNames = ["ES_JAVA_OPTS", "_JAVA_OPTIONS"];

    private readonly List<(string File, int Line, string Name)> _removedOptions = [];
    private readonly List<(string File, int Line, string Name)> _misspeltOptions = [];
    private readonly List<(string File, int Line, string Path)> _logPaths = [];

    private bool _ignoresUnknownOptions;
    private Heap? _initialHeap;
    private Heap? _maxHeap;

    /// <summary>The effective heap size, or 0 if no option sets one. Read this after the last file has been read.</summary>
    public int HeapMiB => (int)(((_maxHeap ?? _initialHeap)?.Bytes ?? 0) / (1 << 20));

    public static bool IsOptionsFile(string path) => OptionsPathPattern().IsMatch(path);

    public static bool LooksLikeOptions(string path) => LookalikePathPattern().IsMatch(path);

    /// <summary>Checks one JVM options file. Pass the files sorted by path, because a later file overrides an earlier file.</summary>
    /// <returns>The text with each line trimmed, because the launcher or the JVM would refuse the spaces.</returns>
    public string Read(TextFile file)
    {
        var lines = file.Lines.Select(line => (line.Number, Text: line.Text.Trim())).ToList();
        var options = lines.Where(line => line.Text is [not '#', ..]);
        foreach (var (number, text) in options) ReadLine(file.Path, number, text);

        return string.Join('\n', lines.Select(line => line.Text));
    }

    /// <summary>Checks the JVM options set by the Dockerfile's ENV steps, which override the options in files.</summary>
    public void ReadVariables(string file, IReadOnlyList<Setting> variables)
    {
        foreach (var variable in OptionVariableNames.SelectMany(name => variables.Where(each => each.Name == name)))
        {
            // A word without a dash is the value of the option before it, as in --add-opens java.base/java.io=….
            var words = variable.Values[0].Split([.. " \\\"'"], StringSplitOptions.RemoveEmptyEntries);
            foreach (var option in words.Where(word => word.StartsWith('-'))) ReadLine(file, variable.Line, option);
        }

        foreach (var ignored in variables.Where(each => each.Name is "JAVA_OPTS" or "JAVA_TOOL_OPTIONS"))
        {
            Remedy remedy = "put the options in config/jvm.options.d/NAME.options";
            findings.Warn(file, ignored.Line, $"Elasticsearch ignores {ignored.Name}", remedy);
        }
    }

    /// <summary>Checks the effective heap size. Call this after the last file has been read.</summary>
    public void CheckHeap(PlannedNodes nodes)
    {
        var heap = _maxHeap ?? _initialHeap;
        if (heap is null) return;

        var largestMiB = TaskDefinitionSpec.LargestHeapMiB(nodes.MemoryMiB);
        if (heap.Bytes > (long)largestMiB << 20)
        {
            findings.Refuse(
                heap.File,
                heap.Line,
                $"{heap.Option} does not fit the {nodes.MemoryMiB} MiB that Elasticsearch has on {nodes.SmallestType}: "
                    + $"with a heap above {largestMiB}m, the node can be killed under load",
                $"use at most {nodes.MemoryMiB / 2}m (half of that memory), or delete -Xms and -Xmx: Elasticsearch then sizes the heap");
            return;
        }

        Remedy remedy = "give -Xms and -Xmx the same size, or delete both: Elasticsearch then sizes the heap";
        if (_initialHeap is null || _maxHeap is null)
        {
            var missing = _maxHeap is null ? "-Xmx" : "-Xms";
            var problem = $"{heap.Option} is set without a matching {missing}";

            // Java then starts with a small heap, or lets the heap grow to at least a quarter of the memory.
            var sizesDiffer = _initialHeap is null || HeapMiB < nodes.MemoryMiB / 4;
            if (sizesDiffer && nodes.UseImagesHeap) findings.Refuse(heap.File, heap.Line, $"{problem}, {BootstrapFailure}", remedy);
            else findings.Warn(heap.File, heap.Line, problem, remedy);
        }
        else if (_initialHeap.Bytes != _maxHeap.Bytes)
        {
            var problem = $"{heap.Option} differs from {_initialHeap.Option}, {BootstrapFailure}";
            findings.Refuse(heap.File, heap.Line, problem, remedy);
        }
    }

    /// <summary>Reports the options that Java does not have. Call this after the last file has been read.</summary>
    /// <param name="major">The major version of Elasticsearch. From version 8 on, a removed JVM option is an error. Before version 8 it is
    /// only a warning, because the base image may have an older Java that still accepts the option.</param>
    public void CheckUnknownOptions(int major)
    {
        if (_ignoresUnknownOptions) return;

        Remedy rightForms = "write it like -Xmx2g, -XX:+UseG1GC, -XX:MaxDirectMemorySize=1536m, -XX:MaxRAMPercentage=50 or -Dname=value, "
            + "in the same case, and with a whole number for a size";
        foreach (var (file, line, name) in _misspeltOptions) findings.Refuse(file, line, $"Java does not start with {name}", rightForms);

        Remedy remedy = "delete it: Elasticsearch configures the garbage collector and its log";
        foreach (var (file, line, name) in _removedOptions)
        {
            var problem = $"{name} was removed from Java, and Java 17 or later does not start with it";
            if (major >= 8) findings.Refuse(file, line, problem, remedy);
            else findings.Warn(file, line, problem, remedy);
        }
    }

    /// <summary>Warns of logs that Java could not open in Elastic's image. Call this after the last file has been read.</summary>
    public void CheckLogFolders()
    {
        foreach (var (file, line, path) in _logPaths.Where(log => !WritableFile().IsMatch(log.Path)))
        {
            var problem = $"this option writes a log to {path}, but the image has no such writable folder, so Java would not start";
            findings.Warn(file, line, problem, "delete the option, or write the log into /usr/share/elasticsearch/logs");
        }
    }

    private void ReadLine(string file, int line, string text)
    {
        var match = Option().Match(text);
        _ignoresUnknownOptions |= text.EndsWith("-XX:+IgnoreUnrecognizedVMOptions", StringComparison.Ordinal);

        // Do not check an option that applies only to certain Java versions, such as 8-13:-XX:+UseConcMarkSweepGC. Quorum does not know
        // which Java version the base image has.
        if (match.Groups["bounded"].Success) return;

        // Errors and warnings quote only the option's name, because its value may be a password.
        var optionName = text.Split(' ', '\t', '=')[0];
        var option = match.Groups["option"].Value;
        if (!match.Success)
        {
            findings.Refuse(file, line, $"{optionName} is not a JVM option", "begin an option with - and a comment with #");
        }
        else if (MultipleOptionsPattern().IsMatch(option))
        {
            Remedy remedy = "put each option and each comment on a line of its own";
            findings.Refuse(file, line, $"{optionName} is followed by other text on the same line", remedy);
        }
        else if (SecretSettings.IsSecret(optionName) && option.Contains('='))
        {
            var problem = $"{optionName} holds a secret, which {SecretSettings.PlainTextProblem}";
            findings.Warn(file, line, problem, "delete the option, or restrict who can pull the image");
        }
        else if (RemovedOptionPattern().IsMatch(option))
        {
            _removedOptions.Add((file, line, optionName));
        }
        else if (MisspeltOptionPattern().IsMatch(option) && !HeapOption().IsMatch(option) && !option.Contains('$'))
        {
            _misspeltOptions.Add((file, line, optionName));
        }
        else if (LogOption().Match(option) is { Success: true } log)
        {
            _logPaths.Add((file, line, log.Groups["path"].Value));
        }
        else
        {
            ReadHeapSize(file, line, option);
        }
    }

    private void ReadHeapSize(string file, int line, string option)
    {
        var prefix = HeapOption().Match(option);
        if (!prefix.Success) return;

        var heap = new Heap(file, line, option, Bytes(option[prefix.Length..]));
        if (heap.Bytes < MinHeapBytes)
        {
            findings.Refuse(file, line, $"{option} is not a heap size", "write it like 2g or 1536m");
            return;
        }

        if (prefix.Groups["max"].Success) _maxHeap = heap;
        else _initialHeap = heap;
    }

    /// <returns>The number of bytes, or 0 when the text is not a size.</returns>
    private static double Bytes(string size)
    {
        if (size.Length == 0) return 0;

        var exponent = "kmgt".IndexOf(char.ToLowerInvariant(size[^1])) + 1;
        var digits = exponent == 0 ? size : size[..^1];
        if (!ulong.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number)) return 0;

        return number * Math.Pow(1024, exponent);
    }

    [GeneratedRegex(@"^config/jvm\.options(\.d/[^/]*\.options)?\z")]
    private static partial Regex OptionsPathPattern();

    [GeneratedRegex(@"^config/(jvm\.options\.d/(?!\.|.*\.md\z)|.*\.options\z)")]
    private static partial Regex LookalikePathPattern();

    // An option may begin with the versions of Java that it is for: 17:, 17-: or 17-21:.
    [GeneratedRegex(@"^((?<bounded>[0-9]+(-[0-9]+)?):|[0-9]+-:)?(?<option>-.*)\z")]
    private static partial Regex Option();

    [GeneratedRegex(@"^-X(m[sxn]|ss|X:[+-]|X:\w+=[0-9])\S*\s|^-\S*\s+-X")]
    private static partial Regex MultipleOptionsPattern();

    [GeneratedRegex("^-X((?<max>mx|X:MaxHeapSize=)|ms|X:InitialHeapSize=)")]
    private static partial Regex HeapOption();

    [GeneratedRegex("""^-Xlog(gc|:[^:]*):(file=)?"?(?<path>[^:"]+)""")]
    private static partial Regex LogOption();

    // A name without a folder may also be stdout or stderr. The launcher replaces variables such as ${ES_TMPDIR}.
    [GeneratedRegex(@"^(/dev/|/proc/|\$)|^((/var)?/tmp/|(/usr/share/elasticsearch/|\./)?((logs|data|config)/)?)[^/]+\z")]
    private static partial Regex WritableFile();

    // Matches options that were removed from Java but are common in the jvm.options files of older clusters.
    [GeneratedRegex("""
        ^-XX:[+-]?(Use(ConcMarkSweep|ParNew|ParallelOld)GC|(Use)?CMS\w+|(Max)?PermSize|AggressiveOpts|UseCGroupMemoryLimitForHeap
        |PrintGC(DateStamps|TimeStamps|ApplicationStoppedTime)|PrintTenuringDistribution
        |UseGCLogFileRotation|NumberOfGCLogFiles|GCLogFileSize)\b
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex RemovedOptionPattern();

    // Matches a wrong case or a second dash, an -X option that Java lacks, a Boolean with a value, and a number that Java cannot read.
    [GeneratedRegex("""
        ^(-x|--[xXD]|-d[\w.-]+=
        |-X(?!X:([+-][A-Z]\w*\z|[A-Z]\w*[=:]|StartFlightRecording)|m[sxn]|ss|log|int|comp|mixed|batch|share|rs|debug|run|no|verify
            |bootclasspath|check|diag|future|max|min|showSettings)
        |-XX:\w+=(true|false)\z
        |-X(ss|mn|X:\w+(Size|RAM|Count|Threads|Percent)=)(?!(?i:-?[0-9]+[kmgt]?|0x[0-9a-f]+)\z)
        |-XX:\w+(Millis|Ratio|Threshold|Interval)=(?!-?[0-9]+(\.[0-9]+|(?i:[kmgt]))?\z)
        |-XX:\w+RAMPercentage=(?!(100(\.0+)?|[0-9]{1,2}(\.[0-9]+)?)\z))
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex MisspeltOptionPattern();

    private sealed record Heap(string File, int Line, string Option, double Bytes);
}
