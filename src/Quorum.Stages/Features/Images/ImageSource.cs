using System.Text.RegularExpressions;
using Quorum.Base.Input.Settings;
using Quorum.Base.Input.Text;
using Quorum.Features.Images.Config;
using Quorum.Features.Images.Content;
using Quorum.Features.Images.Dockerfiles;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Observing;
using Setting = Quorum.Features.Images.Config.Setting;

namespace Quorum.Features.Images;

/// <summary>A team's <c>images/elasticsearch</c> folder, validated and converted into a Docker build context.</summary>
/// <param name="NotChecked">The settings of X-Pack and other modules, for which Quorum has no list of valid names.</param>
internal sealed partial record ImageSource(
    BuildContext Context, IReadOnlyList<string> Warnings, IReadOnlyList<string> NotChecked)
{
    /// <summary>The <c>node.attr</c> settings of <c>elasticsearch.yml</c>.</summary>
    internal PlannedAttributes Attributes { get; private init; } =
        new(new Dictionary<string, string?>(), IsComplete: false);

    /// <summary>The image's node attributes and files, which are used to validate the definitions in <c>cluster/</c>.</summary>
    internal NodeImage NodeImage => new(Attributes, ConfigFiles, IsConfigFileListComplete);

    /// <summary>The heap that the image's JVM options set, or 0 if they set none.</summary>
    internal int HeapMiB { get; private init; }

    /// <summary>The retentions of data streams that the nodes would read from the image.</summary>
    internal IReadOnlyList<EffectiveSetting> Retentions { get; private init; } = [];

    /// <inheritdoc cref="Findings.NewImageRefusals"/>
    internal IReadOnlyList<string> NewImageRefusals { get; init; } = [];

    private HashSet<string> ConfigFiles { get; init; } = [];

    private bool IsConfigFileListComplete { get; init; }

    /// <summary>The warnings and the names of unchecked settings, as entries for a stage's report.</summary>
    public KeyValuePair<string, string>[] Facts =>
    [
        .. Warnings.Select(warning => KeyValuePair.Create(StageOutcome.Warning, warning)),
        .. NotChecked.Select(name => KeyValuePair.Create("name not checked", name)),
    ];

    /// <exception cref="StageException">The image would not build, would not start, or would be unsafe. The message has one line for each
    /// problem.</exception>
    public static ImageSource Read(QuorumSettings settings, PlannedNodes nodes)
    {
        var findings = new Findings();
        var context = ProfilesSettings.Apply(BuildContext.Read(settings.ImageFolder), settings, findings);
        var text = DockerfileText(context, findings);
        var dockerfile = new Dockerfile(StartCommand.WithEntryPoint(text, findings));

        var kind = ImageKind.Elasticsearch;
        context = EntryPointFiles.AddTo(WithRunnableScripts(context), dockerfile, findings);
        var baseImage = CheckDockerfile(kind, text, context, settings, findings);

        var version = ElasticsearchVersion.Parse(settings.ElasticsearchVersion);
        var zips = new PluginZips(ZipsIn(context), hasCustomBaseImage: !IsKnownBase(baseImage));
        var plugins = PluginList.Read(settings.ImageFolder, settings.ElasticsearchVersion, zips, findings);
        if (NeedsS3Plugin(settings, version, baseImage))
            PluginList.AddS3(plugins, dockerfile.Instructions.Select(each => each.Text));

        bool IsCopied(string path) => dockerfile.Copies(path) || zips.UsedFiles.Contains(path);
        ProfilesSettings.RefuseIneffective(context, IsCopied, settings, findings);
        context = CopiedFiles.Select(kind, context, IsCopied, findings);
        context = ConfigFolder.WithLinkedFiles(context);

        var layout = new ImageLayout(kind, context, dockerfile);
        layout.CheckLinks(settings.Root, findings);
        StartCommand.Check(dockerfile, layout, findings);
        StepReview.CheckSettings(dockerfile, nodes, findings);

        var known = KnownSettings.For(version.Major, version.Minor);
        var isStock = IsStock(baseImage, dockerfile);
        var review = new SettingsReview(known, new(version.Major, version.Minor), nodes, isStock, findings);
        var config = new ConfigFolder(layout, review, nodes, version.Major, findings) { SettingsPath = ProfilesSettings.PathOf(settings) };
        context = config.Prepare(context, plugins, dockerfile.Environment);

        var effectiveSettings = EffectiveSetting.Of(
            config.SettingsSource, config.Settings, dockerfile.Environment, StepReview.SettingOf);
        foreach (var setting in effectiveSettings.Where(each => each.File == BuildContext.DockerfileName)) review.CheckVariable(setting);

        var attributes = new PlannedAttributes(AttributesIn(config.Settings), IsComplete: isStock);
        review.CheckDisabling(effectiveSettings, attributes);
        SecretSettings.CheckVariables(config.Settings, effectiveSettings, findings);
        LoginSettings.Check(effectiveSettings, version.Major, settings.Infra.AnonymousRoles, findings);
        findings.ThrowIfErrors();

        context = context.WithDockerfile(dockerfile.WithPluginInstall(plugins, zips.CopySteps));
        var notChecked = config.Settings.Select(setting => setting.Name).Where(known.MatchesOnlyModulePattern);
        return new(context, findings.Warnings, [.. notChecked])
        {
            Attributes = attributes,
            NewImageRefusals = findings.NewImageRefusals,
            HeapMiB = config.HeapMiB,
            Retentions =
            [
                .. effectiveSettings.Where(setting => NodeRetentions.IsRetention(setting.Name) && setting.Value != ""),
                .. dockerfile.Instructions.Where(step => step.Is("RUN")).SelectMany(step => NodeRetentions.InStep(step.Line, step.Text)),
            ],
            ConfigFiles = [.. layout.ConfigNames.SelectMany(names => names)],
            IsConfigFileListComplete = isStock && !dockerfile.Instructions.Exists(MayAddExternalFiles),
        };
    }

    /// <summary>Returns the Dockerfile's build arguments.</summary>
    public static Dictionary<string, string> Arguments(QuorumSettings settings, string? baseDigest) => new()
    {
        ["BASE_IMAGE"] = baseDigest is null ? settings.BaseImage : $"{settings.BaseImage}@{baseDigest}",
        ["ELASTICSEARCH_VERSION"] = settings.ElasticsearchVersion,
    };

    /// <summary>Runs the Dockerfile checks that apply to both the Elasticsearch and the Kibana image.</summary>
    /// <returns>The Dockerfile's base image.</returns>
    internal static string CheckDockerfile(
        ImageKind kind, string text, BuildContext context, QuorumSettings settings, Findings findings)
    {
        foreach (var finding in DockerfileLint.Check(text, context.Entries)) findings.Refuse(finding);

        var dockerfile = new Dockerfile(text);
        var (fromLine, baseImage) = dockerfile.FindBaseImage(Arguments(settings, baseDigest: null));
        CheckBase(fromLine, baseImage, settings, findings);
        StepReview.CheckSecrets(kind, dockerfile, findings);
        return baseImage;
    }

    internal static BuildContext WithRunnableScripts(BuildContext context) =>
        context with { Entries = [.. context.Entries.Select(ExecutableIfScript)] };

    internal static string DockerfileText(BuildContext context, Findings findings)
    {
        // Check the Dockerfile's encoding only if it contains NUL bytes, which indicate UTF-16. A strict UTF-8 check would reject Latin-1
        // comments, which Docker accepts.
        var text = context.DockerfileText;
        if (text.Contains('\0'))
            findings.Refuse(BuildContext.DockerfileName, TextFile.FirstGarbledLine(text), TextFile.GarbledProblem, TextFile.GarbledRemedy);

        // Without a readable Dockerfile, nothing else can be checked.
        findings.ThrowIfErrors();
        return text;
    }

    // Snapshots on AWS go to S3, which needs a plugin before Elasticsearch 8.0. The plugin is added only to the official image, because a
    // custom base image may already include it, and installing a plugin twice fails.
    private static bool NeedsS3Plugin(QuorumSettings settings, ElasticsearchVersion version, string baseImage)
    {
        var isOfficial = baseImage.StartsWith(QuorumSettings.OfficialImages, StringComparison.Ordinal);
        return settings.Cloud == CloudKind.Aws && version.Major < 8 && isOfficial;
    }

    private static Dictionary<string, bool> ZipsIn(BuildContext context) => context.Entries
        .Where(entry => entry.Kind == ContextKind.File && PluginZips.IsZip(entry.Path))
        .ToDictionary(entry => entry.Path, entry => entry.Content.StartsWith("PK"u8));

    private static Dictionary<string, string?> AttributesIn(IEnumerable<Setting> settings)
    {
        const string prefix = "node.attr.";
        return settings
            .Where(setting => setting.Name.StartsWith(prefix, StringComparison.Ordinal))
            .ToDictionary(setting => setting.Name[prefix.Length..], LiteralValue);
    }

    /// <returns>Null if the value is a list, or contains a variable that is expanded only when the node starts.</returns>
    private static string? LiteralValue(Setting setting)
    {
        if (setting.Values is not [var value]) return null;

        return value.Contains("${", StringComparison.Ordinal) ? null : value;
    }

    // Scripts are marked as executable, because the execute bit is lost in a zip file or in a commit made on Windows.
    private static ContextEntry ExecutableIfScript(ContextEntry entry)
    {
        var content = entry.Content.WithoutBom();
        var isScript = content.StartsWith("#!"u8);
        return isScript ? entry with { Executable = true, Content = content } : entry;
    }

    // The version in FROM must match ElasticsearchVersion, because Quorum detects upgrades from that setting. An upgrade made only in FROM
    // would look like a configuration change, and Quorum might roll it back, although Elasticsearch cannot be downgraded.
    private static void CheckBase(int line, string baseImage, QuorumSettings settings, Findings findings)
    {
        Remedy remedy = "use the two lines \"ARG BASE_IMAGE\" and \"FROM ${BASE_IMAGE}\" instead";
        var version = VersionTag().Match(baseImage);
        if (version.Success && version.Value != settings.ElasticsearchVersion)
        {
            findings.Refuse(
                BuildContext.DockerfileName,
                line,
                $"FROM has version {version.Value}, but ElasticsearchVersion is {settings.ElasticsearchVersion}",
                $"{remedy}, and set ElasticsearchVersion to the version you want: "
                    + $"the plan and the version checks rely on that setting");
        }
        else if (baseImage.Length > 0 && baseImage != settings.BaseImage)
        {
            findings.Warn(
                BuildContext.DockerfileName,
                line,
                $"FROM {baseImage} bypasses the BaseImage setting and its pinned digest",
                $"{remedy}, and set BaseImage to the image that you want");
        }
    }

    /// <summary>Returns true when the image has only the folders and variables of Elastic's own image.</summary>
    private static bool IsStock(string baseImage, Dockerfile dockerfile) =>
        IsKnownBase(baseImage) && !dockerfile.Instructions.Exists(each => each.Is("RUN") || each.Is("ENV"));

    private static bool IsKnownBase(string baseImage) =>
        baseImage.Split(':')[0] + ":"
            is QuorumSettings.OfficialImages or QuorumSettings.TestImages or QuorumSettings.SecureTestImages;

    /// <summary>
    /// Returns true if a step may add files that are not in the build context. ADD can unpack archives and download URLs, and <c>COPY
    /// --from</c> copies from another image.
    /// </summary>
    private static bool MayAddExternalFiles(Instruction step) =>
        step.Is("ADD") || (step.Is("COPY") && step.Text.Contains("--from", StringComparison.OrdinalIgnoreCase));

    // A tag such as 1.0.0 is a team's own numbering, not a version of Elasticsearch.
    [GeneratedRegex(@"(?<=:v?)([5-9]|1[0-9])\.[0-9]+\.[0-9]+")]
    private static partial Regex VersionTag();
}
