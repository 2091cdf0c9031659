using System.Text;
using Quorum.Foundation;
using Quorum.Images.Config;
using Quorum.Settings;

namespace Quorum.Images;

/// <summary>A team's <c>images/elasticsearch</c>, checked and completed to the context that the engine receives.</summary>
public sealed record ImageSource(BuildContext Context, IReadOnlyList<string> Warnings)
{
    /// <exception cref="StageException">Something would not build, not start, or do harm: one line for each.</exception>
    public static ImageSource Read(QuorumSettings settings)
    {
        var findings = new Findings();
        var context = BuildContext.Read(settings.ImageFolder);
        DockerfileLint.Require(context);
        var plugins = PluginList.Read(settings.ImageFolder, findings);
        findings.Require();
        var dockerfile = new Dockerfile(Encoding.UTF8.GetString(context.Dockerfile));
        return new(context.WithDockerfile(dockerfile.Installing(plugins)), findings.Warnings);
    }
}
