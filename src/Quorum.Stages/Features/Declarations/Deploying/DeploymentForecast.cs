using System.Text;
using Quorum.Base.Running;
using Quorum.Features.Declarations.Simulation;
using Quorum.Features.Images;
using Quorum.Rollout;

namespace Quorum.Features.Declarations.Deploying;

/// <summary>Predicts whether a definition that the nodes reject now may be accepted after the deployment.</summary>
/// <param name="MayHavePlugins">Whether the new image may have plugins, which add settings, field types, analyzers and processors.</param>
/// <param name="ChangesScripting">Whether the run changes settings that control which scripts and databases a pipeline may use.</param>
internal sealed record DeploymentForecast(bool ChangesVersion, bool ChangesImage, bool MayHavePlugins, bool ChangesScripting)
{
    /// <summary>Phrases in an error that indicate a malformed definition, which no plugin can fix.</summary>
    private static readonly string[] MalformedPhrases =
    [
        "unknown parameter [", "unsupported parameters", "required property is missing", "failed to parse value",
        "failed to parse setting", "not dynamically updateable",
    ];

    private static readonly Kind[] ImageIndependentKinds = [Kind.Role, Kind.User, Kind.Ilm];

    private static readonly string[] FilePhrases = ["IOException", "file", "hunspell", "database"];

    private static readonly string[] ScriptingPhrases = ["script", "regex", "database"];

    /// <summary>Determines what the deployment changes on the nodes: their version, image, plugins or script settings.</summary>
    /// <param name="changed">The settings, templates and other items in <c>cluster/</c> that the deployment creates or updates.</param>
    public static async Task<DeploymentForecast> OfAsync(
        StageContext context, bool keepsImage, IEnumerable<Definition> changed, CancellationToken cancellation)
    {
        var changesScripting = changed.Any(each =>
            each.Id.Kind == Kind.Setting && each.Id.Name.Split('.')[0] is "script" or "ingest");
        if (keepsImage)
            return new(ChangesVersion: false, ChangesImage: false, MayHavePlugins: false, changesScripting);

        var deployedVersions = await context.DeployedImages.VersionsAsync(cancellation);

        // A patch release brings no new field or type.
        var planned = ElasticsearchVersion.Parse(context.Settings.ElasticsearchVersion);
        var minorVersionPrefix = $"{planned.Major}.{planned.Minor}.";
        var changesVersion = deployedVersions.Any(version => !version.StartsWith(minorVersionPrefix, StringComparison.Ordinal));

        // A plugin could add a field type or analyzer that the running nodes reject as unknown. Assume that any customized image may
        // contain a plugin.
        var source = context.ImageSource;
        var dockerfile = Encoding.UTF8.GetString(source.Context.Dockerfile);
        var mayHavePlugins = !source.Attributes.IsComplete || Mentions(dockerfile, ["elasticsearch-plugin"]);
        return new(changesVersion, ChangesImage: true, mayHavePlugins, changesScripting);
    }

    /// <summary>Returns true if the deployment may resolve an Elasticsearch error, for example by adding a missing plugin.</summary>
    /// <param name="refusal">The error, in the form "FILE: Elasticsearch refuses NAME: REASON".</param>
    public bool MayFix(RefusedDefinition refusal)
    {
        if (ChangesVersion) return true;

        var reason = refusal.Reason;
        if (ImageIndependentKinds.Contains(refusal.Id.Kind) || Mentions(reason, MalformedPhrases)) return false;

        var needsImage = MayHavePlugins || Mentions(reason, FilePhrases) || Mentions(reason, ScriptingPhrases);
        return (ChangesImage && needsImage) || (ChangesScripting && Mentions(reason, ScriptingPhrases));
    }

    private static bool Mentions(string text, string[] phrases) =>
        Array.Exists(phrases, word => text.Contains(word, StringComparison.OrdinalIgnoreCase));
}
