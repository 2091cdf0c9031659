using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using Quorum.Base.Input.Text;
using Quorum.Features.Images.Config;
using Quorum.Foundation;

namespace Quorum.Features.Images.Content;

/// <summary>
/// Validates the files that go into the image's <c>config/</c> folder, and normalizes the copies in the build context: for example, it
/// removes byte order marks and trims the lines of JVM options. The source files are not changed.
/// </summary>
internal sealed partial class ConfigFolder(
    ImageLayout layout, SettingsReview review, PlannedNodes nodes, int majorVersion, Findings findings)
{
    private readonly JvmOptions _jvmOptions = new(findings);

    /// <summary>The settings of the final <c>elasticsearch.yml</c>. <see cref="Prepare"/> fills them in.</summary>
    public IReadOnlyList<Setting> Settings { get; private set; } = [];

    /// <summary>The path of the source file that <see cref="Settings"/> were read from.</summary>
    public string SettingsSource { get; private set; } = SettingsFile.Path;

    /// <summary>The source file that provides the content of <c>config/elasticsearch.yml</c>. Messages show this path.</summary>
    public string SettingsPath { get; init; } = SettingsFile.Path;

    /// <inheritdoc cref="JvmOptions.HeapMiB"/>
    public int HeapMiB => _jvmOptions.HeapMiB;

    /// <summary>Returns true for <c>elasticsearch.yml</c> and for the JVM option files that Elasticsearch reads.</summary>
    public static bool IsSettingsOrJvmOptions(string name) => name == SettingsFile.Path || JvmOptions.IsOptionsFile(name);

    /// <summary>
    /// Replaces each link below <c>config/</c> with the file that it points to. A link to a file outside that folder
    /// would be broken in the image.
    /// </summary>
    public static BuildContext WithLinkedFiles(BuildContext context) =>
        context with { Entries = [.. context.Entries.Select(entry => ResolveLink(entry, context))] };

    /// <summary>Converts a file that must be UTF-8. Any other file may be binary or name its own encoding, and keeps its bytes.</summary>
    public static FileContent InNodeEncoding(string path, FileContent content)
    {
        var isText = IsInConfig(path) && ExtensionOf(path) is not (".bin" or ".dat" or ".xml");
        var isReadByQuorum = path is BuildContext.DockerfileName or PluginList.FileName || IsSettingsOrJvmOptions(path);
        return isReadByQuorum || (isText && !JvmOptions.LooksLikeOptions(path)) ? content.AsUtf8() : content;
    }

    /// <param name="plugins">The plugins that the image installs.</param>
    /// <param name="variables">The variables set by the Dockerfile's ENV steps.</param>
    public BuildContext Prepare(BuildContext context, IReadOnlyList<string> plugins, IReadOnlyList<Setting> variables)
    {
        // Settings and JVM option files are processed last, in the order in which a node reads them, because later values override earlier
        // values.
        var inReadingOrder = context.Entries
            .OrderBy(entry => layout.ConfigNames[entry.Path].FirstOrDefault(IsSettingsOrJvmOptions), StringComparer.Ordinal);
        var prepared = context.WithEntries(inReadingOrder
            .Select(entry => entry.Kind == ContextKind.File ? entry with { Content = PrepareContent(entry, plugins) } : entry));

        _jvmOptions.ReadVariables(BuildContext.DockerfileName, variables);
        _jvmOptions.CheckHeap(nodes);
        _jvmOptions.CheckUnknownOptions(majorVersion);
        if (review.IsStockImage) _jvmOptions.CheckLogFolders();
        WarnIfSettingsAreReplaced(prepared.Entries);
        return prepared;
    }

    private static ContextEntry ResolveLink(ContextEntry entry, BuildContext context)
    {
        if (entry.Kind != ContextKind.Link || !IsInConfig(entry.Path)) return entry;

        var fullPath = Path.GetFullPath(Path.Combine(context.Folder, entry.Path, "..", entry.Target));
        var path = Path.GetRelativePath(context.Folder, fullPath).Replace('\\', '/');
        var target = context.Entries.FirstOrDefault(each => each.Path == path);
        if (target is not { Kind: ContextKind.File }) return entry;

        return target with { Path = entry.Path, Content = InNodeEncoding(entry.Path, target.Content) };
    }

    private static string ExtensionOf(string path) => Path.GetExtension(path).ToLowerInvariant();

    private static bool IsInConfig(string path) => path.StartsWith("config/", StringComparison.Ordinal);

    private void WarnIfSettingsAreReplaced(IReadOnlyList<ContextEntry> entries)
    {
        var source = layout.ConfigNames.FirstOrDefault(names => names.Contains(SettingsFile.Path))?.Key;
        if (source is null or SettingsFile.Path) return;
        if (!entries.Any(entry => entry.Path == SettingsFile.Path)) return;

        var problem = $"the Dockerfile replaces this file with {source}";
        findings.Warn(SettingsFile.Path, null, problem, "keep all settings in one of the two files");
    }

    private FileContent PrepareContent(ContextEntry entry, IReadOnlyList<string> plugins)
    {
        var content = entry.Content;
        var name = ConfigName(entry.Path);
        if (name is null) return content;
        if (name == SettingsFile.Path) return Rewrite(entry, RewriteSettings);
        if (JvmOptions.IsOptionsFile(name)) return Rewrite(entry, _jvmOptions.Read);

        CheckOtherFile(entry, name, plugins);
        if (SynonymsName().IsMatch(name) && content.Lines().Any(line => TextFile.WithPlainSpaces(line.Text) != line.Text))
            return new(Encoding.UTF8.GetBytes(TextFile.WithPlainSpaces(TextFile.Decode(content.Open(), int.MaxValue)!)));

        var removesBom = IsInConfig(entry.Path) && content.HasBom && Utf8.IsValid(content.Head(int.MaxValue));
        return removesBom ? content.WithoutBom() : content;
    }

    /// <returns>The file's path under <c>config/</c>, which determines the checks that apply. Null if it is not a configuration
    /// file.</returns>
    private string? ConfigName(string path)
    {
        var names = layout.ConfigNames[path];
        var settingsName = names.FirstOrDefault(IsSettingsOrJvmOptions);
        if (settingsName is not null) return settingsName;

        return IsInConfig(path) ? path : names.FirstOrDefault();
    }

    /// <summary>Checks a configuration file other than the settings file and the JVM option files.</summary>
    private void CheckOtherFile(ContextEntry entry, string name, IReadOnlyList<string> plugins)
    {
        var path = entry.Path;
        var names = layout.ConfigNames[path];
        if (JvmOptions.LooksLikeOptions(name))
        {
            Remedy remedy = "name it config/jvm.options.d/NAME.options";
            findings.Warn(path, null, "Elasticsearch does not read options from this file", remedy);
        }
        else if (name is "config/elasticsearch.yaml" or "config/elasticsearch.json")
        {
            Remedy remedy = $"move the settings to {SettingsFile.Path}";
            findings.Refuse(path, null, "Elasticsearch does not read settings from this file", remedy);
        }
        else if (names.Contains(PluginList.PluginsYmlPath))
        {
            PluginList.CheckPluginsYml(path, Head(entry), plugins, findings);
        }
        else
        {
            ReportIfUnread(path, name);
            CheckContent(ImageKind.Elasticsearch, entry, names, findings);
        }
    }

    private void ReportIfUnread(string path, string name)
    {
        var isOfAProfile = IsInConfig(name) && ProfilesSettings.IsProfileFile(name["config/".Length..]);
        if ((isOfAProfile ? ProfilesSettings.MisplacedFileProblem : MisnamedFileProblem(name)) is not { } problem) return;

        // In any other image, a RUN or ENV step or the base image may put the file to use.
        if (review.IsStockImage) findings.Refuse(path, null, problem.What, problem.Remedy);
        else findings.Warn(path, null, problem.What, problem.Remedy);
    }

    private static Problem? MisnamedFileProblem(string name)
    {
        var lookalike = LookalikeName().Match(name);
        var rightName = lookalike.Groups["log"].Success ? "config/log4j2.properties" : SettingsFile.Path;
        if (!lookalike.Success || name == rightName) return null;

        Remedy remedy = $"move its settings to {rightName}, in exactly this spelling, and delete the file";
        return new("Elasticsearch does not read settings from this file", remedy);
    }

    /// <summary>Checks a file of the Elasticsearch or Kibana image for secrets, conflict markers and an invalid encoding.</summary>
    /// <param name="names">The paths under which Elasticsearch or Kibana reads the file.</param>
    public static void CheckContent(ImageKind kind, ContextEntry entry, IEnumerable<string> names, Findings findings)
    {
        var path = entry.Path;
        if (names.Contains($"config/{kind.Name}.keystore"))
        {
            findings.Refuse(path, null, $"this file {SecretSettings.KeystoreInImageProblem(kind)}", kind.StoreSecretAdvice());
            return;
        }

        var head = Head(entry);
        var isText = !head.Contains('\0') && !NoteName().IsMatch(path);
        var text = new PlainTextReview(path, entry.Content.Lines(), findings);
        if (isText) text.CheckMarkers();
        if (isText && names.Any(SynonymsName().IsMatch)) text.CheckSynonyms();

        if (FirstGarbledLine(entry) is { } line)
        {
            if (IsInConfig(path)) findings.Refuse(path, line, TextFile.GarbledProblem, TextFile.GarbledRemedy);
            else findings.Warn(path, line, TextFile.GarbledProblem, TextFile.GarbledRemedy);
        }
        else if (SecretSettings.HasPrivateKey(head))
        {
            findings.Warn(path, null, $"this private key {SecretSettings.PlainTextProblem}", SecretSettings.PrivateKeyAdvice(kind));
        }
    }

    private static string Head(ContextEntry entry) => Encoding.UTF8.GetString(entry.Content.Head(TextFile.MaxBytes));

    private string RewriteSettings(TextFile file)
    {
        Settings = review.Check(file.Path, SettingsFile.Read(file, findings));
        SettingsSource = file.Path;
        SecretSettings.CheckComments(ImageKind.Elasticsearch, file, findings);
        return SettingsFile.Write(file, Settings);
    }

    private FileContent Rewrite(ContextEntry entry, Func<TextFile, string> transform)
    {
        var source = entry.Path == SettingsFile.Path ? SettingsPath : entry.Path;
        var file = TextFile.Read(source, entry.Content.Open(), findings);
        if (file is null) return entry.Content;

        return new(Encoding.UTF8.GetBytes(transform(file)));
    }

    private static int? FirstGarbledLine(ContextEntry entry)
    {
        var garbledLines = ExtensionOf(entry.Path) switch
        {
            ".txt" or ".csv" or ".tsv" or ".yml" or ".yaml" or ".json" =>
                entry.Content.Lines().Where(line => TextFile.FirstGarbledLine(line.Text) is not null),
            // Java reads properties files as Latin-1, so they need not be UTF-8. Only UTF-16 is rejected.
            ".properties" or ".pem" => entry.Content.Lines().Where(line => line.Text.Contains('\0')),
            _ => [],
        };
        return garbledLines.Select(line => (int?)line.Number).FirstOrDefault();
    }

    // A plugin may have a log4j2.properties in a folder of its own.
    [GeneratedRegex(
        @"^config/((.*/)?elasticsearch\.(ya?ml|json)|(?<log>log4j2?\.properties))(\.txt)?\z",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex LookalikeName();

    [GeneratedRegex(@"synonym(s?|.*\.(txt|csv|tsv|list))\z", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex SynonymsName();

    // A note may underline a heading with what looks like a conflict marker.
    [GeneratedRegex(@"(^|/)(README|LICEN[CS]E|COPYING|NOTICE)[^/]*\z|\.(md|rst)\z")]
    private static partial Regex NoteName();
}
