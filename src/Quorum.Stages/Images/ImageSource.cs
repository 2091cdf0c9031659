using System.Text;
using System.Text.RegularExpressions;
using Quorum.Foundation;
using Quorum.Images.Config;
using Quorum.Rollout;
using Quorum.Settings;

namespace Quorum.Images;

/// <summary>A team's <c>images/elasticsearch</c>, checked and completed to the context that the engine receives.</summary>
/// <param name="NotChecked">Settings of x-pack and other modules, for whose names there is no list.</param>
public sealed partial record ImageSource(BuildContext Context, IReadOnlyList<string> Warnings, IReadOnlyList<string> NotChecked)
{
    /// <summary>The <c>node.attr</c> settings of <c>elasticsearch.yml</c>.</summary>
    internal PlannedAttributes Attributes { get; private init; } = new(new Dictionary<string, string?>(), AreAll: false);

    /// <summary>For the outcome of a stage.</summary>
    public KeyValuePair<string, string>[] Facts =>
    [
        .. Warnings.Select(warning => KeyValuePair.Create(StageOutcome.Warning, warning)),
        .. NotChecked.Select(name => KeyValuePair.Create("name not checked", name)),
    ];

    /// <exception cref="StageException">Something would not build, not start, or do harm: one line for each.</exception>
    public static ImageSource Read(QuorumSettings settings, PlannedNodes nodes)
    {
        var findings = new Findings();
        var context = BuildContext.Read(settings.ImageFolder);
        var text = DockerfileText(context, findings);
        var dockerfile = new Dockerfile(StartCommand.Complete(text, findings));
        context = EntryPointFiles.AddTo(context with { Entries = [.. context.Entries.Select(Runnable)] }, dockerfile, findings);
        foreach (var finding in DockerfileLint.Check(text, context.Entries)) findings.Refuse(finding);
        var (line, from) = dockerfile.Base(Arguments(settings, null));
        CheckBase(line, from, settings, findings);

        var version = ElasticsearchVersion.Parse(settings.ElasticsearchVersion);
        var plugins = PluginList.Read(settings.ImageFolder, settings.ElasticsearchVersion, findings);
        // Snapshots on an account go to S3, which is a plugin before 8.0. Installing it twice fails, and another base may have it.
        var isOfficial = from.StartsWith(QuorumSettings.OfficialImages, StringComparison.Ordinal);
        if (settings.Cloud == CloudKind.Aws && version.Major < 8 && isOfficial)
            PluginList.AddS3(plugins, dockerfile.Instructions.Select(each => each.Text));

        context = ConfigFolder.WithLinkedFiles(CopiedFiles.Select(context, dockerfile, findings));
        var layout = new ImageLayout(context, dockerfile);
        layout.CheckLinks(settings.Root, findings);
        StartCommand.Check(dockerfile, layout, findings);
        StepReview.Check(dockerfile, nodes, findings);
        var known = KnownSettings.For(version.Major, version.Minor);
        var config = new ConfigFolder(layout, new(known, nodes, IsStock(from, dockerfile), findings), nodes, findings);
        context = config.Prepare(context, plugins);
        findings.Require();
        return new(
            context.WithDockerfile(dockerfile.Installing(plugins)),
            findings.Warnings,
            [.. config.Settings.Select(setting => setting.Name).Where(known.TakesOnTrust)])
        {
            Attributes = new(AttributesIn(config.Settings), IsStock(from, dockerfile)),
        };
    }

    /// <summary>The Dockerfile's build arguments.</summary>
    public static Dictionary<string, string> Arguments(QuorumSettings settings, string? baseDigest) => new()
    {
        ["BASE_IMAGE"] = baseDigest is null ? settings.BaseImage : $"{settings.BaseImage}@{baseDigest}",
        ["ELASTICSEARCH_VERSION"] = settings.ElasticsearchVersion,
    };

    // The engine takes Latin-1 in a comment, but no UTF-16. Without the Dockerfile nothing else can be checked.
    private static string DockerfileText(BuildContext context, Findings findings)
    {
        if (context.Dockerfile.Contains((byte)0) && TextFile.WrongEncoding(context.Dockerfile) is var (line, problem))
            findings.Refuse(BuildContext.DockerfileName, line, problem, "save the file as UTF-8");
        findings.Require();
        return Encoding.UTF8.GetString(TextFile.WithoutMark(context.Dockerfile));
    }

    private static Dictionary<string, string?> AttributesIn(IEnumerable<Config.Setting> settings)
    {
        const string prefix = "node.attr.";
        return settings.Where(setting => setting.Name.StartsWith(prefix, StringComparison.Ordinal)).ToDictionary(
            setting => setting.Name[prefix.Length..],
            setting => setting.Values is [var value] && !value.Contains("${", StringComparison.Ordinal) ? value : null);
    }

    // A zip file or a commit from Windows loses a script's execute bit.
    private static ContextEntry Runnable(ContextEntry entry) =>
        entry.Content.WithoutMark() is var script && script.StartsWith("#!"u8) ? entry with { Executable = true, Content = script } : entry;

    // With another version in FROM, an upgrade would be rolled as a change of configuration, and even be rolled back.
    private static void CheckBase(int line, string from, QuorumSettings settings, Findings findings)
    {
        const string file = BuildContext.DockerfileName, write = "write ARG BASE_IMAGE and FROM ${BASE_IMAGE}";
        if (VersionTag().Match(from) is { Success: true, Value: var version } && version != settings.ElasticsearchVersion)
            findings.Refuse(
                file,
                line,
                $"FROM has version {version}, but ElasticsearchVersion is {settings.ElasticsearchVersion}",
                $"{write}, and set ElasticsearchVersion to the version you want: the plan and the version rules go by it");
        else if (from.Length > 0 && from != settings.BaseImage)
            findings.Warn(file, line, $"FROM {from} is built, not BaseImage with its pinned digest", $"{write}, and set BaseImage");
    }

    private static bool IsStock(string from, Dockerfile dockerfile) =>
        from.Split(':')[0] + ":" is QuorumSettings.OfficialImages or QuorumSettings.TestImages or QuorumSettings.SecureTestImages
        && !dockerfile.Instructions.Exists(each => each.Is("RUN") || each.Is("ENV"));

    // A tag such as 1.0.0 is a team's own numbering.
    [GeneratedRegex(@"(?<=:v?)([5-9]|1[0-9])\.[0-9]+\.[0-9]+")]
    private static partial Regex VersionTag();
}
