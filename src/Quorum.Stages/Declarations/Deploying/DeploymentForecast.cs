using System.Text;
using Quorum.Images;
using Quorum.Pipeline;
using Quorum.Rollout;

namespace Quorum.Declarations.Deploying;

/// <summary>Predicts whether a definition that the nodes reject now may be accepted after the deployment.</summary>
/// <param name="MayBringPlugins">Whether the new image may have plugins, which add settings, field types, analyzers and processors.</param>
/// <param name="ChangesScripting">Whether the run changes settings that control which scripts and databases a pipeline may use.</param>
internal sealed record DeploymentForecast(bool ChangesVersion, bool ChangesImage, bool MayBringPlugins, bool ChangesScripting)
{
    /// <summary>Phrases in an error that indicate a malformed definition, which no plugin can fix.</summary>
    private static readonly string[] MalformedPhrases =
    [
        "unknown parameter [", "unsupported parameters", "required property is missing", "failed to parse value",
        "failed to parse setting", "not dynamically updateable", "refuses role ", "refuses user ",
        "refuses lifecycle policy ",
    ];

    private static readonly string[] OfFiles = ["IOException", "file", "hunspell", "database"];

    private static readonly string[] OfScripting = ["script", "regex", "database"];

    /// <param name="changed">The definitions that the same run applies.</param>
    public static async Task<DeploymentForecast> OfAsync(
        StageContext context, bool keepsImage, IEnumerable<Definition> changed, CancellationToken cancellation)
    {
        var changesScripting = changed.Any(each =>
            each.Id.Kind == Kind.Setting && each.Id.Name.Split('.')[0] is "script" or "ingest");
        if (keepsImage)
            return new(ChangesVersion: false, ChangesImage: false, MayBringPlugins: false, changesScripting);

        var deployed = await context.DeployedImages.VersionsAsync(cancellation);

        // A patch release brings no new field or type.
        var planned = ElasticsearchVersion.Parse(context.Settings.ElasticsearchVersion);
        var series = $"{planned.Major}.{planned.Minor}.";
        var changesVersion = deployed.Any(version => !version.StartsWith(series, StringComparison.Ordinal));

        // Assume that the image may contain plugins, unless it is Elastic's base image without custom build steps. AreAll is true only for
        // such an unmodified image.
        var source = PlannedImage.ReadSource(context.Settings);
        var dockerfile = Encoding.UTF8.GetString(source.Context.Dockerfile);
        var mayBringPlugins = !source.Attributes.AreAll || Mentions(dockerfile, ["elasticsearch-plugin"]);
        return new(changesVersion, ChangesImage: true, mayBringPlugins, changesScripting);
    }

    /// <param name="refusal">A message that begins with a file and line, followed by "Elasticsearch refuses".</param>
    public bool MayFix(string refusal)
    {
        if (ChangesVersion) return true;
        if (Mentions(refusal, MalformedPhrases)) return false;

        // The message has the form "FILE: Elasticsearch refuses NAME: REASON". Look for keywords only in REASON.
        var reason = refusal.Split(": ", 3)[^1];
        var needsImage = MayBringPlugins || Mentions(reason, OfFiles) || Mentions(reason, OfScripting);
        return (ChangesImage && needsImage) || (ChangesScripting && Mentions(reason, OfScripting));
    }

    private static bool Mentions(string text, string[] words) =>
        Array.Exists(words, word => text.Contains(word, StringComparison.OrdinalIgnoreCase));
}
